// What a search for a linearization has to know of an object, and may know to be quicker.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/placement.hpp"

namespace lockstep::sim {

// A sequential object. It numbers its states, so that equal numbers mean equal states. One that can
// meet many says how many it holds, numbers(), so that a search ends before memory does.
template <class M>
concept Model = requires(M& model, const typename M::Action& action, std::uint32_t state) {
  { model.initial() } -> std::same_as<std::uint32_t>;
  // The state after, or nothing where the action cannot have had its result in `state`.
  { model.apply(state, action) } -> std::same_as<std::optional<std::uint32_t>>;
  { model.reads_only(action) } -> std::same_as<bool>;  // in every state
  { model.overwrites(action) } -> std::same_as<bool>;  // fits every state, and hides it
  { model.describe(state) } -> std::convertible_to<std::string>;
  { action == action } -> std::convertible_to<bool>;
};

// Advises on nothing: what a model without knowledge of its values uses. Of any guide holds:
// saying less never changes a verdict. Operations are named by their place in the timeline.
struct NoGuide {
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  // `slips`: it goes under the overwriting operation placed last, and the state stays.
  void place(std::uint32_t /*i*/, bool /*slips*/) {}
  void lift(std::uint32_t /*i*/, bool /*slips*/) {}
  // False: no order goes on with it.
  [[nodiscard]] bool may_come(std::uint32_t /*i*/, const Placement&) const { return true; }
  // If any order goes on, one goes on with this operation. REQUIRES: it may come, and none that
  // only reads could.
  [[nodiscard]] bool only_choice(std::uint32_t /*i*/, std::uint32_t /*state*/,
                                 const Placement&) const {
    return false;
  }
  // It is worth trying before all others.
  [[nodiscard]] bool promising(std::uint32_t /*i*/) const { return false; }
  // Still more so: what leads to the operation that returns next; or none.
  [[nodiscard]] std::uint32_t on_the_way(std::uint32_t /*state*/, const Placement&) const {
    return none;
  }
  // After the state changed from `before`: nothing that is left can succeed.
  [[nodiscard]] bool lost(std::uint32_t /*before*/) const { return false; }
  // It overwrites, and no unplaced operation finds what it wrote.
  [[nodiscard]] bool unobserved(std::uint32_t /*i*/, const Placement&) const { return false; }
  // An unplaced operation may need the change that it makes, whatever the value.
  [[nodiscard]] bool waited_for(std::uint32_t /*i*/, std::uint32_t /*state*/) const { return true; }
  // The operation, or one that meets its result, may need an unobserved value instead of `state`.
  [[nodiscard]] bool minds(std::uint32_t /*i*/, std::uint32_t /*state*/) const { return true; }
  // An unplaced operation may find the state that is there.
  [[nodiscard]] bool wanted(std::uint32_t /*state*/, const Placement&) const { return true; }
  // Where the same operations are placed, states with the same one have the same future.
  [[nodiscard]] std::uint32_t alike(std::uint32_t state, const Placement&) const { return state; }
  // Operations that returned in the order worth trying, or empty: in the order of their returns.
  [[nodiscard]] std::vector<std::uint32_t> order() const { return {}; }
};

}  // namespace lockstep::sim
