// emit(): appends an effect without moving it.
//
//   emit(out, [&] { return Send<Message>{to, std::move(vote)}; });
//
// Unlike emplace_back() with InPlace, this does not compile the vector's growth for each caller.
#pragma once

#include <concepts>
#include <memory>
#include <type_traits>
#include <variant>
#include <vector>

#include "core/base/in_place.hpp"

namespace lockstep {

// REQUIRES: `make` does not throw.
template <class Effect, std::invocable Make>
[[gnu::always_inline]] inline void emit(std::vector<Effect>& out, Make make) {
  using Placeholder = std::variant_alternative_t<2, Effect>;  // CancelTimer
  static_assert(std::is_trivially_destructible_v<Placeholder>);
  Effect& effect = out.emplace_back(std::in_place_type<Placeholder>);
  std::construct_at(&effect, std::in_place_type<decltype(make())>, InPlace(make));
}

}  // namespace lockstep
