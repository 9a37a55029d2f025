// OneLeader: how the elected leader comes to lead the store and the message log as well.
//
// It asks the store's leader for a transfer, and every member appoints the store's leader to the
// message log. So when it dies both go on as soon as Raft has elected, long before the election
// has. A transfer stops writes for an election timeout where it fails: it is tried ever more
// seldom.
//
// It only decides, from what one member sees, and nothing that it decides bears on safety.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/epoch.hpp"
#include "core/fencing/token.hpp"
#include "core/kv/replica.hpp"

namespace lockstep::leadership {

// What a member sees.
struct Leaders {
  NodeId self;
  NodeId store;            // nobody: none is known
  Epoch office;            // in which this member is elected and has its grant; 0: in none
  bool may_lead = false;   // the store: it votes, will go on to, and keeps up
  bool all_elect = false;  // every voter is known to run an election that can do this
};

// `token` as for fence_of (token_agent.hpp).
[[nodiscard]] Leaders leaders_of(Instant now, const kv::Replica& store,
                                 const fencing::Token& token);

// The sender has appointed itself to the message log.
struct LeadsLog {
  static constexpr std::string_view name = "leads_log";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const LeadsLog&, const LeadsLog&) = default;
};

class OneLeader {
 public:
  // `log_silence`: after so long without a word the message log gives a leader up.
  OneLeader(const raft::Config& store, Duration log_silence)
      : election_(store.election_timeout_high), log_silence_(log_silence) {}

  // True: ask the store's leader now to hand over to this member.
  [[nodiscard]] bool claims_store(Instant now, const Leaders& seen);
  // For lamport::Appoint. Nothing where the store stays without a leader, or its leader does
  // not announce that it leads the message log: it may keep none, or have that elect its own.
  [[nodiscard]] std::optional<NodeId> appointed(Instant now, const Leaders& seen);
  // True: tell all others now that this member has appointed itself. Of one that keeps a message
  // log.
  [[nodiscard]] bool announces(Instant now, const Leaders& seen);
  void announced(Instant now, NodeId member) {
    if (member == nominee_) log_heard_ = now;
  }

  // Between two claims, in the store's election timeouts.
  static constexpr int shortest_pause = 10, longest_pause = 160;

  friend bool operator==(const OneLeader&, const OneLeader&) = default;

 private:
  Duration election_, log_silence_;
  Epoch office_;
  Instant claimed_, next_claim_;
  int pause_ = 0;
  NodeId nominee_;
  Instant led_, log_heard_;  // by the nominee, last
  Instant next_announcement_;
};

}  // namespace lockstep::leadership
