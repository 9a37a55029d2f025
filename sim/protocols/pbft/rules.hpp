// The invariants of PBFT beyond those that sim/world/byzantine checks for every protocol. They fail
// as soon as an honest replica sends a wrong vote, long before two replicas disagree.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/pbft/alphabet.hpp"
#include "core/quorum/committee.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim {
inline namespace built_in {

class PbftRules {
 public:
  // Only the committee's public keys are used.
  explicit PbftRules(quorum::Committee committee) : committee_(std::move(committee)) {}

  [[nodiscard]] std::size_t quorum() const { return committee_.quorum(); }
  void corrupted(NodeId node) { faulty_.insert(node); }
  [[nodiscard]] bool is_honest(NodeId node) const { return !faulty_.contains(node); }

  // Names the honest replica whose step the following calls describe.
  void begin_step(Instant now, NodeId node) { std::tie(now_, node_) = std::tie(now, node); }
  void sent(const pbft::Message& message);
  void entered(const pbft::NewView& new_view);
  void decided(const pbft::Decided& decision);
  void has_state(pbft::Sequence sequence, const Hash& digest);

  // The first violation of each invariant.
  std::vector<Violation> violations;

 private:
  using Votes = FlatMap<NodeId, Hash>;
  struct Ballot {
    Votes prepares, commits;  // a pre-prepare is the primary's prepare
  };
  struct Slot {
    FlatMap<pbft::View, Ballot> ballots;
    std::optional<std::pair<pbft::View, Hash>> committed;
    std::optional<pbft::Request> verified;
    std::optional<Hash> state;
  };

  bool is_first_vote(const auto& vote, Votes Ballot::*phase);
  void accepted(const auto& vote);
  void committed(const pbft::Commit& vote);
  void left_view(const pbft::ViewChange& change);
  [[nodiscard]] bool may_have_quorum(const Votes& votes, const Hash& digest,
                                     std::initializer_list<NodeId> implied) const;
  void report(const char* rule, pbft::Sequence sequence, const std::string& deed);

  quorum::Committee committee_;
  std::set<NodeId> faulty_;
  std::map<pbft::Sequence, Slot> slots_;
  FlatMap<NodeId, pbft::View> views_;  // of each replica's highest view change
  std::set<std::string> reported_;
  Instant now_;
  NodeId node_;
};

}  // namespace built_in
}  // namespace lockstep::sim
