#include "sim/hosted/checks/ready_made_rules.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::hosted {

std::span<const ReadyMadeRule> ready_made_rules() {
  static constexpr ReadyMadeRule table[] = {
      {"consensus", "agreement", "All decisions for a slot have the same value."},
      {"consensus", "validity", "Every decided value was proposed."},
      {"consensus", "integrity", "A node repeats a decision only after a restart."},
      {"consensus", "liveness",
       "Every node decides each slot for which a node of its group has proposed or decided."},
      {"log", "agreement", "All nodes apply the same value at an index."},
      {"log", "order", "A node applies consecutive indexes, and goes back only after a restart."},
      {"log", "validity", "Every applied value was submitted."},
      {"log", "uniqueness", "No value has two indexes."},
      {"log", "liveness", "Every node catches up with the highest index in its group."},
      {"election", "safety", "At most one node leads in each term, or without terms at any time."},
      {"election", "liveness", "The nodes of a connected group come to have one leader."},
      {"broadcast", "validity", "Every delivered message was broadcast by its origin."},
      {"broadcast", "integrity", "No node delivers a message more often than it was broadcast."},
      {"broadcast", "agreement", "All nodes deliver the same value for a message."},
      {"broadcast", "order", "The nodes deliver the messages in the promised order."},
      {"broadcast", "liveness",
       "Every node delivers each message that a node of its group has broadcast or delivered."},
      {"raft", "election safety", "At most one leader is elected in each term.", "elected"},
      {"raft", "single vote", "A node votes for one candidate in a term, even across restarts.",
       "voted"},
      {"raft", "log matching", "Two logs with the same term at an index agree up to that index.",
       "appended"},
      {"raft", "leader append only", "A leader never removes an entry of its own log.", "elected"},
      {"raft", "leader completeness", "A leader has every entry that an earlier term committed.",
       "committed"},
      {"raft", "commit agreement", "All nodes commit the same entry at an index.", "committed"},
      {"raft", "committed entry kept", "A running node removes no entry that it has committed.",
       "committed"},
      {"raft", "commit within log", "The commit index does not pass the end of the log.",
       "committed"},
      {"raft", "commit monotonic", "The commit index of a running node never falls.", "committed"},
      {"raft", "commit own term",
       "A leader advances its commit index only to an entry of its own term.", "committed"},
      {"raft", "next index", "A follower's next index is above its match index.", "progress"},
      {"raft", "match index", "The match index of a voter never falls within a term.", "progress"},
      {"raft", "apply order", "A running node applies only committed entries, and never goes back.",
       "applied"},
      {"raft", "state machine safety", "No two nodes apply different entries at the same index.",
       "applied"}};
  return table;
}

const ReadyMadeRule& ready_made_rule(std::string_view check_kind, std::string_view word) {
  const std::span<const ReadyMadeRule> table = ready_made_rules();
  const auto row = std::ranges::find_if(
      table, [&](const ReadyMadeRule& one) { return one.check == check_kind && one.word == word; });
  check(row != table.end(), "every rule of a ready-made check is in the table");
  return *row;
}

}  // namespace lockstep::hosted
