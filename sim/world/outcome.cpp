#include "sim/world/outcome.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::sim {

std::string digest_text(std::uint64_t digest) { return fmt::format("{:016x}", digest); }

std::optional<double> Outcome::find_figure(std::string_view name) const {
  const auto found = std::find_if(figures.begin(), figures.end(),
                                  [&](const auto& known) { return known.first == name; });
  return found == figures.end() ? std::nullopt : std::optional(found->second);
}

double Outcome::figure(std::string_view name) const {
  const auto found = find_figure(name);
  check(found.has_value(), "a run of this protocol has this figure");
  return *found;
}

bool Outcome::is_lower_bound(std::string_view name) const {
  return std::ranges::find(lower_bounds, name) != lower_bounds.end();
}

}  // namespace lockstep::sim
