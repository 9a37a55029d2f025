// What the figures of a run are called and what they mean; docs/reference/metrics.md is made of
// this.
//
// The name of an instant ends in _at_ms, that of a duration in _ms.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {

struct Scenario;

enum class FigureKind : std::uint8_t { count, bytes, duration, instant, share, rate, number };

struct FigureSpec {
  std::string_view name;
  FigureKind kind = FigureKind::count;
  std::string_view meaning;
  // Of an instant whose name does not say so: a run has it under this name as well.
  std::string_view same_as = {};

  friend bool operator==(const FigureSpec&, const FigureSpec&) = default;
};
using FigureSpecs = std::vector<FigureSpec>;

[[nodiscard]] std::string_view name_of(FigureKind kind);
[[nodiscard]] std::string_view unit_of(FigureKind kind);  // empty where it has none

// Of every run; of one with clients; of a protocol that has a leader.
[[nodiscard]] const FigureSpecs& world_figures();
[[nodiscard]] const FigureSpecs& client_figures();
[[nodiscard]] const FigureSpecs& leader_figures();

// In the order in which a simulated run has them.
[[nodiscard]] FigureSpecs figures_of(const Scenario& scenario);
// Those of `more` whose names it lacks.
void add_missing(FigureSpecs& figures, const FigureSpecs& more);
// By name, for a manifest.
[[nodiscard]] Json figures_json(const FigureSpecs& figures);

}  // namespace lockstep::sim
