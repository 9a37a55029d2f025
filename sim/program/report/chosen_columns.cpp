#include "sim/program/report/chosen_columns.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace lockstep::sim {

Grouped ChosenColumns::of(Grouped all, const nlohmann::ordered_json& manifest) {
  const std::vector<std::string> columns = std::exchange(all.columns, {});
  seen_.insert(columns.begin(), columns.end());
  const auto figures = manifest.value("figures", nlohmann::ordered_json::object());
  std::vector<std::size_t> places;
  for (const std::string& name : named_.empty() ? columns : named_) {
    const auto found = std::find(columns.begin(), columns.end(), name);
    if (found == columns.end() || std::count(all.columns.begin(), all.columns.end(), name) > 0)
      continue;
    if (named_.empty() && figures.contains(name) && figures[name].contains("same_as")) continue;
    all.columns.push_back(name);
    places.push_back(static_cast<std::size_t>(found - columns.begin()));
  }
  for (Group& group : all.groups) {
    auto samples = std::exchange(group.samples, {});
    for (const std::size_t place : places) group.samples.push_back(std::move(samples[place]));
    auto bounds = std::exchange(group.lower_bounds, {});
    bounds.resize(columns.size());
    for (const std::size_t place : places) group.lower_bounds.push_back(std::move(bounds[place]));
  }
  return all;
}

void ChosenColumns::require_found() const {
  for (const std::string& name : named_) {
    if (seen_.contains(name)) continue;
    throw BrokenRun(fmt::format(
        "--column: no result has '{}'; {}{}", name,
        seen_.empty() ? "name a run or a sweep" : "available columns: ", fmt::join(seen_, ", ")));
  }
}

}  // namespace lockstep::sim
