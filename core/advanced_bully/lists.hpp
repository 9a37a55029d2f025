// Lists: the voting tables that a roster comes to, and what is a quorum by them.
//
// A node that the configuration has no weight for weighs 1.0. Where a list is too short for f
// faulty members, f is as large as it can be.
#pragma once

#include <span>
#include <vector>

#include "core/advanced_bully/config.hpp"
#include "core/advanced_bully/election_messages.hpp"
#include "core/base/roster.hpp"

namespace lockstep::advanced_bully {

// Without those whom proofs name, as long as the table holds.
[[nodiscard]] quorum::Table without(quorum::Table table, const Proofs& struck);

class Lists {
 public:
  Lists(const Config& config, const Roster& roster);

  // What votes are signed for, so that a vote and a certificate count by these lists alone: the
  // cluster with its voters and their folders.
  [[nodiscard]] quorum::ClusterId name() const { return name_; }
  // Everybody who votes. Of two lists it says what each vote weighs, and has no threshold.
  [[nodiscard]] const quorum::Table& table() const { return all_; }
  // Who may lead: of two lists the new one.
  [[nodiscard]] const quorum::Table& candidates() const {
    return joint_.empty() ? all_ : joint_.front();
  }
  // A node that both lists name with different folders speaks for the new one alone. REQUIRES:
  // ascending, each once.
  [[nodiscard]] bool is_quorum(std::span<const NodeId> voters, const Proofs& struck) const;

  // REQUIRES, both: two lists. A quorum of the old one; more of it than can lie.
  [[nodiscard]] bool is_old_quorum(std::span<const NodeId> voters, const Proofs& struck) const;
  [[nodiscard]] bool vouches(std::span<const NodeId> voters) const {
    return joint_.back().weight_of(voters) > joint_.back().faulty();
  }
  [[nodiscard]] bool old_voters_may_lie() const { return !joint_.empty() && joint_.back().f > 0; }

  friend bool operator==(const Lists&, const Lists&) = default;

 private:
  quorum::ClusterId name_;
  quorum::Table all_;
  std::vector<quorum::Table> joint_;  // the new list and the old one, or empty
  std::vector<NodeId> replaced_;      // with different folders in the two
};

}  // namespace lockstep::advanced_bully
