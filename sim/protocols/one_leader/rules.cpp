#include "sim/protocols/one_leader/rules.hpp"

#include <algorithm>

#include "core/leadership/token_agent.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim::one_leader {

void ActionRules::applied(Instant now, NodeId node, raft::LogIndex index, const kv::Store& store) {
  applied_ = std::max(applied_, index);
  granted_ = std::max(granted_, store.fences().granted(leadership::election_issuer).first);
  for (const auto& [key, value] : acknowledged_) {
    const bool is_old = value.by == raft::LogIndex();
    if (is_old ? !store.guarded().taken_over().ended : index < value.by) continue;
    has_taken_over_ = has_taken_over_ || is_old;
    const fencing::Token has = store.guarded().read(key).token;
    if (has < value.token)
      violations_.push_back({"guarded value lost",
                             key + " was acknowledged with token " + to_text(value.token) +
                                 ", and has " + to_text(has) + " at index " + to_text(index),
                             node, now});
  }
}

void ActionRules::read(Instant now, NodeId node, const ReadAtFollower& word,
                       raft::LogIndex applied) {
  if (!word.answered) {
    reads_[word.ticket] = applied_;
  } else if (const raft::LogIndex owed = reads_.extract(word.ticket).mapped(); applied < owed) {
    violations_.push_back({"stale read",
                           "a read is answered at index " + to_text(applied) + ", and " +
                               to_text(owed) + " was committed before the read arrived",
                           node, now});
  }
}

void ActionRules::begun(const ActionBegun& action, bool in_store) {
  begun_[action.id] = {action, granted_, in_store};
}

void ActionRules::done(Instant now, NodeId node, const ActionDone& action) {
  const Begun was = begun_.extract(action.id).mapped();
  if (was.in_store && was.action.token < was.granted)
    violations_.push_back({"older token accepted",
                           was.action.key + " was written with token " + to_text(was.action.token) +
                               ", requested after " + to_text(was.granted) + " was granted",
                           node, now});
  if (!was.action.guarded) return;
  Acknowledged& value = acknowledged_[was.action.key];
  if (value.token < action.token)
    value = {action.token, was.in_store ? applied_ : raft::LogIndex()};
}

}  // namespace lockstep::sim::one_leader
