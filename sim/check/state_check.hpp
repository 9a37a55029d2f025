// StateCheck: holds the nodes of a run to one claim about their states.
//
// The state at an instant is the one when all that is due then has happened. From there to the end
// of its window the claim is judged after every step, at the cost of a look at the node that
// stepped.
#pragma once

#include <functional>
#include <map>

#include "sim/base/member_name.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/claims/claims.hpp"

namespace lockstep::sim {

// A field of a node, which is counted from 0. One that is down has the role "down", and no other
// field.
using FieldOf = std::function<std::string(std::uint32_t node, const std::string& field)>;

class StateCheck {
 public:
  // The claim outlives it.
  StateCheck(const StateClaim& claim, std::uint32_t nodes, FieldOf field);

  // One of all these calls at most finds a violation.
  [[nodiscard]] std::optional<Violation> advances(Instant next);  // nothing happens before then
  [[nodiscard]] std::optional<Violation> changed(Instant now, std::uint32_t node);
  [[nodiscard]] std::optional<Violation> ends(Instant now);
  // Whether a run that ends now has lasted long enough for it.
  [[nodiscard]] bool is_reached(Instant now) const {
    return claim_->from <= now && claim_->until <= now;
  }
  [[nodiscard]] const std::string& text() const { return claim_->text; }

 private:
  struct Seen {
    bool fits = true;
    std::string shared;  // its fields that are to be the same at all
  };
  struct Tally {
    std::map<std::uint32_t, Seen> nodes;  // that the part speaks of
    std::size_t fitting = 0;
    std::map<std::string, std::size_t> shared;
  };
  std::optional<Violation> open(Instant now);
  void look_at(std::uint32_t node);
  [[nodiscard]] bool holds(const NodesClaim& part, const Tally& tally) const;
  [[nodiscard]] std::string found(const NodesClaim& part, const Tally& tally) const;
  std::optional<Violation> judge(Instant now, NodeId node);

  const StateClaim* claim_;
  std::uint32_t nodes_;
  FieldOf field_;
  std::vector<Tally> tallies_;  // for each part, once the window is open
  bool broken_ = false;
};

}  // namespace lockstep::sim
