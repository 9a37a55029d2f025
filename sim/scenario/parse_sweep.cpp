#include <algorithm>

#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parse_twins_sweep.hpp"

namespace lockstep::sim {
namespace {

void refuse_sweep_of_itself(const std::string& path, const Value& value) {
  if (path == "sweep" || path.starts_with("sweep.") || path.starts_with("sweep["))
    value.fail_at_key("a sweep cannot sweep itself; remove it");
}

void read_cases(const Value& cases, SweepAxis& axis) {
  for (const char* column : {"run", "point", "seed", "verdict", "broke", "digest"}) {
    if (axis.path == column)
      cases.fail_at_key("runs.csv already has a column with this name; rename the axis");
  }
  for (const auto& [name, settings] : cases.members()) {
    axis.values.push_back(Json(name).dump());
    Overrides& sets = axis.cases.emplace_back();
    if (axis.path == "protocol") sets.emplace_back(axis.path, axis.values.back());
    for (const auto& [path, value] : settings.members()) {
      refuse_sweep_of_itself(path, value);
      sets.emplace_back(path, value.json().dump());
    }
  }
}

SweepAxis read_axis(const std::string& path, const Value& value) {
  refuse_sweep_of_itself(path, value);
  SweepAxis axis{path, {}};
  if (value.json().is_object()) {
    read_cases(value, axis);
  } else {
    for (const Value& item : value.items()) axis.values.push_back(item.json().dump());
  }
  if (axis.values.empty()) value.fail("is empty; list the values to run");
  return axis;
}

void read_pairs(const Value& paired, std::vector<SweepAxis>& axes) {
  std::vector<std::string> paths;
  for (const SweepAxis& axis : axes) paths.push_back(axis.path);
  std::vector<bool> taken(axes.size());
  for (const Value& group : paired.items()) {
    std::vector<std::size_t> places;
    for (const Value& name : group.items()) {
      const std::size_t place = places.emplace_back(name.choice(paths));
      if (taken[place])
        name.fail("is paired twice; put all axes that advance together in one list");
      taken[place] = true;
      const SweepAxis& other = axes[places.front()];
      if (axes[place].values.size() != other.values.size())
        name.fail("has a different number of values than " + in_quotes(other.path) + "; give it " +
                  std::to_string(other.values.size()));
    }
    if (places.size() < 2) group.fail("a pair needs at least two axes; name them");
    std::sort(places.begin(), places.end());
    for (std::size_t i = 1; i < places.size(); ++i) axes[places[i]].follows = places.front();
  }
}

}  // namespace

// Whether the paths mean anything shows when the points are read, in parse.cpp.
Sweep read_sweep(Reader reader) {
  Sweep sweep;
  key::read(reader, "repeat", key::Integer{1, 100'000'000}, sweep.repeat,
            "Number of runs of each point, with the seeds `seed`, `seed` + 1 and so on.");
  for (const auto& [path, value] : reader.value().members()) {
    if (path == "twins" && is_twins_search(value)) continue;
    if (path != "repeat" && path != "paired") sweep.axes.push_back(read_axis(path, value));
  }
  if (const auto paired = key::take(reader, "paired", "list",
                                    "Lists of axes that have the same number of values, and "
                                    "advance together instead of being combined."))
    read_pairs(*paired, sweep.axes);
  return sweep;
}

}  // namespace lockstep::sim
