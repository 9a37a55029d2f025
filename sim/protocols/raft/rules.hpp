// The rules of Raft (Ongaro and Ousterhout, 2014, figure 3, and what they rest on), checked from
// outside after every step of every server.
//
// Each step costs O(1) and a share of what it changed: logs are followed through the records that
// are persisted and compared by one fingerprint per prefix. A rule is reported once a server. The
// rules themselves, each under its sentence, are in rules.cpp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/raft/messages.hpp"
#include "core/raft/types.hpp"
#include "sim/check/history.hpp"
#include "sim/protocols/raft/log_prints.hpp"
#include "sim/protocols/raft/promises.hpp"
#include "sim/world/premise_signs.hpp"

namespace lockstep::sim {

// What a step can change in a server that a rule looks at.
struct RaftView {
  raft::Term term;
  NodeId vote;  // in term
  raft::RoleName role = raft::RoleName::follower;
  raft::LogIndex commit, last_index;
  raft::Term last_term;
  friend bool operator==(const RaftView&, const RaftView&) = default;
};

class RaftRules {
 public:
  // Servers are 1 .. servers. What rests on majorities is checked where `told`: where it is told
  // what became durable.
  explicit RaftRules(std::uint32_t servers, bool told = true);

  // Before anything else: the cluster begins with a snapshot of this server up to that entry.
  void founded(NodeId node, raft::LogIndex index, raft::Term term);
  // A new incarnation, and what it has on its disk; before its first step. `folder`: what the log
  // may name it by.
  void started(Instant now, NodeId node, const std::vector<raft::Record>& durable,
               raft::FolderId folder = {});
  // After a step: how the server stands, and what the step wants persisted.
  [[gnu::always_inline]] void stepped(Instant now, NodeId node, const RaftView& view,
                                      std::span<const raft::Record> persisted) {
    if (persisted.empty() && servers_[node.value() - 1].view == view) [[likely]]
      return;
    changed(now, node, view, persisted);
  }
  // The server was told that its records up to this one, counted from 1 in each incarnation, are
  // durable.
  void told_durable(NodeId node, RecordSeq upto) { promises_.told_durable(node, upto); }
  // After a step: the index of the configuration that it goes by.
  void goes_by(Instant now, NodeId node, raft::LogIndex configured);
  // A fingerprint of its state machine after the entry at `index`, where it begins a snapshot of
  // that or has read one.
  void has_state(Instant now, NodeId node, raft::LogIndex index, std::uint64_t print);
  // It answers a read without having asked anybody, or would.
  void reads_by_lease(Instant now, NodeId node);
  // It casts a vote, and has promised its leader to cast none before `silent_until`.
  void votes(Instant now, NodeId node, Instant silent_until);
  // After a step: what it sends.
  void sent(Instant now, NodeId node, NodeId to, const raft::Message& message);
  // The end of the run: the server's whole log against what it persisted.
  // `base`: the entries up to there it has no longer.
  template <class EntryAt>
  void finished(Instant now, NodeId node, raft::LogIndex base, raft::LogIndex last,
                const EntryAt& entry_at) {
    std::uint64_t print = servers_[node.value() - 1].log.print_at(base);
    for (raft::LogIndex i = base.next(); i <= last; ++i) {
      print = print_with(print, entry_at(i));
      if (!servers_[node.value() - 1].log.has(i, print)) return log_differs(now, node, i);
    }
  }

  [[nodiscard]] bool found() const { return !violations_.empty(); }
  // What was found since it was last taken.
  [[nodiscard]] std::vector<Violation> take() { return std::exchange(violations_, {}); }

  void add_signs(PremiseSigns& signs) const;

  void append_to(std::string& key) const;  // history.cpp

 private:
  enum class Rule : std::uint8_t {
    election_safety,
    leader_append_only,
    log_matching,
    leader_completeness,
    state_machine_safety,
    term_goes_back,
    commit_goes_back,
    vote_changed,
    commit_beyond_log,
    vote_for_older_log,
    leader_without_votes,
    commit_without_copies,
    commit_of_older_term,
    said_before_durable,
    configuration_safety,
    stale_lease
  };
  struct Server {
    RaftView view;
    LogPrints log;
    RecordSeq records;  // persisted in this incarnation
    std::uint32_t reported = 0;
    std::vector<std::pair<raft::LogIndex, raft::Configuration>> configurations;  // in its log
    std::optional<raft::SnapshotBegin> snapshot;  // whose last part is still to come
  };
  struct Committed {
    std::uint64_t print = 0;
    raft::Term in;       // no entry up to here was committed in a later term
    raft::Term of = {};  // the entry's own term
  };

  void changed(Instant now, NodeId node, const RaftView& view,
               std::span<const raft::Record> persisted);
  // From where on the log is another one then; 0: it is the same.
  raft::LogIndex follow(NodeId node, const raft::Record& record);
  raft::LogIndex follow_snapshot(NodeId node, const raft::Record& record);
  void append(NodeId node, std::span<const raft::Entry> entries);
  void install(NodeId node, const raft::SnapshotBegin& snapshot);
  void recover(NodeId node, const std::vector<raft::Record>& durable);
  void check_append_only(NodeId node, const RaftView& view, const raft::Record& record);
  void check_log(NodeId node);
  void check_change(NodeId node, const RaftView& view, std::size_t known);
  void check_own_snapshot(NodeId node, const raft::SnapshotBegin& snapshot);
  void check_term_and_vote(NodeId node, const RaftView& before);
  void check_commit(NodeId node, const RaftView& before);
  void check_new_leader(NodeId node);
  void check_vote(NodeId node, const raft::Record& record);
  void check_votes(NodeId node);
  void check_copies(NodeId node, const RaftView& before);
  void check_committed(NodeId node);
  void check_other_leaders(NodeId node);
  void log_differs(Instant now, NodeId node, raft::LogIndex index);
  // Of those who decide by the newest configuration in the server's log up to `upto`, how many
  // `promised` counts: of the voters, or of the old ones where those have their majority.
  struct Share {
    std::size_t those = 0, of = 0;
    [[nodiscard]] bool is_majority() const { return those > of / 2; }
  };
  template <class Promised>
  [[nodiscard]] Share share(NodeId node, raft::LogIndex upto, Promised promised) const {
    const auto& logged = servers_[node.value() - 1].configurations;
    const auto newest = std::find_if(logged.rbegin(), logged.rend(),
                                     [&](const auto& one) { return one.first <= upto; });
    const raft::Configuration& is = newest == logged.rend() ? everybody_ : newest->second;
    const Share voters{promised(is.voters), is.voters.size()};
    if (!is.is_joint() || !voters.is_majority()) return voters;
    return {promised(is.outgoing), is.outgoing.size()};
  }
  [[gnu::cold]] void report(NodeId node, Rule rule, const std::string& text);
  Server& at(NodeId node) { return servers_[node.value() - 1]; }

  Instant now_;
  std::vector<Server> servers_;
  RaftPromises promises_;
  raft::Configuration everybody_;  // decides where no log says who does
  bool told_;
  raft::LogIndex led_to_;  // the highest commit index a leader has had
  PrintRegistry registry_;
  std::vector<Committed> committed_;                    // by index, from 1
  std::vector<std::pair<raft::Term, NodeId>> leaders_;  // of every term that had one, by term
  std::map<raft::LogIndex, std::uint64_t> states_;      // as they were first told
  std::vector<Violation> violations_;
  // For the premises of the rules. They affect no verdict.
  struct Seen {
    bool candidate = false, vote = false, promise = false, successor = false, lease = false;
  } seen_;
};

}  // namespace lockstep::sim
