#include "sim/program/sweep/idle_axes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/base/digest.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind idle_axis{"idle_axis"};

// The results of each point, by its values on the axes.
using PointResults = std::map<std::vector<std::string>, Digest>;

// Whether some points differ only on this axis, and all such points have the same results.
bool makes_no_difference(const PointResults& points, std::size_t axis) {
  std::map<std::vector<std::string>, std::uint64_t> by_other_axes;
  for (const auto& [values, results] : points) {
    std::vector<std::string> others = values;
    others[axis].clear();
    if (by_other_axes.try_emplace(std::move(others), results.value()).first->second !=
        results.value())
      return false;
  }
  return by_other_axes.size() < points.size();
}

}  // namespace

Remarks idle_axes_in(const std::string& runs) {
  constexpr std::size_t first_axis = 2;  // after `run` and `point`
  const std::vector<std::string> lines = csv_lines(runs);
  const std::vector<std::string> names = csv_fields(lines.empty() ? "" : lines.front());
  const auto column = [&](const char* name) {
    return static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
  };
  const std::size_t seed = column("seed"), digest = column("digest");
  if (seed <= first_axis || digest <= seed || digest == names.size()) return {};
  PointResults points;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::vector<std::string> cells = csv_fields(lines[i]);
    // A gap in the numbers means that shards are missing. Runs on real nodes have no digest.
    if (cells.size() != names.size() || cells.front() != std::to_string(i - 1) ||
        cells[digest] == digest_text(0))
      return {};
    Digest& results = points[std::vector(cells.begin() + first_axis,
                                         cells.begin() + static_cast<std::ptrdiff_t>(seed))];
    for (std::size_t cell = seed + 1; cell < cells.size(); ++cell) results.bytes(cells[cell] + ",");
  }
  Remarks remarks;
  for (std::size_t axis = first_axis; axis < seed; ++axis) {
    // What is checked is not meant to change a run.
    if (names[axis].starts_with("expect.") || !makes_no_difference(points, axis - first_axis))
      continue;
    remarks.add(idle_axis,
                fmt::format("the axis {} had no effect: its values give the same digests and "
                            "metrics; check that the scenario uses this key",
                            names[axis]),
                names[axis]);
  }
  return in_runs(remarks, lines.size() - 1);
}

}  // namespace lockstep::sim
