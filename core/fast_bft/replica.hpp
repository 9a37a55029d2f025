// Byzantine consensus on one value with a fast path: the common skeleton of Zyzzyva and of
// parameterised FaB with 3f + 1 replicas. It exists to show the attacks on their view changes.
//
// A value is decided when all replicas vote for it, or when n - f replicas confirm a certificate of
// n - f votes. The leader collects both, in place of Zyzzyva's client and FaB's learners.
//
// Views change at fixed intervals, so progress needs synchronised clocks. Nothing is durable.
#pragma once

#include <map>
#include <optional>

#include "core/base/random.hpp"
#include "core/fast_bft/selection.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::fast_bft {
inline namespace built_in {

struct Config {
  Selection selection = Selection::repaired;
  Duration view_duration = milliseconds(100);
  LOCKSTEP_FIELDS(Config, selection, view_duration);
};

class Replica {
 public:
  using Alphabet = fast_bft::Alphabet;
  using Config = fast_bft::Config;

  // The replica's own input is a random value.
  Replica(quorum::Committee committee, Config config, Random random);

  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  LOCKSTEP_FIELDS(Replica, view_, last_vote_, decided_);

 private:
  using Out = Effects<Alphabet>;

  void enter_next_view(Instant now, Out& out);
  void propose(Out& out);
  void start_slow_path(Out& out);
  void receive(const Status& status, Out& out);
  void receive(const Proposal& proposal, Out& out);
  void receive(const Vote& vote, Out& out);
  void receive(const Certificate& certificate, Out& out);
  void receive(const Decision& decision, Out& out);
  void send(NodeId to, const Message& message, Out& out);
  void broadcast(const Message& message, Out& out);

  [[nodiscard]] bool is_valid(const Status& status) const;
  [[nodiscard]] bool is_justified(const Proposal& proposal) const;
  [[nodiscard]] bool proves(const std::vector<Vote>& votes, const Vote& statement,
                            std::uint32_t needed) const;
  [[nodiscard]] std::uint32_t quorum_size() const { return committee_.nodes - committee_.f(); }
  [[nodiscard]] NodeId leader() const { return committee_.leader(view_); }

  quorum::Committee committee_;
  Config config_;
  Value input_;
  View view_ = 0;
  Ballot last_vote_;
  Certificate certificate_;
  std::optional<Value> decided_;
  // What the leader has collected in this view.
  std::map<NodeId, Status> statuses_;
  std::map<NodeId, Vote> votes_, confirmations_;
};

}  // namespace built_in
}  // namespace lockstep::fast_bft
