#include "sim/program/fuzz/growth.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>

namespace lockstep::sim {
namespace {

struct GrowthKindName {
  const char *key, *singular;
};
constexpr GrowthKindName growth_kinds[] = {
    {"states", "state"}, {"events", "event"}, {"fault_cases", "fault case"}};

std::uint64_t growth_hash(std::string_view text) { return std::hash<std::string_view>()(text); }

// The other names describe the scenario, and not what happened in it.
bool is_growth_event(std::string_view name) {
  return std::ranges::any_of(
      std::array{"messages ", "timers ", "requests ", "successes ", "coverage "},
      [&](const char* kind) { return name.starts_with(kind); });
}

}  // namespace

Growth::First* Growth::note(std::uint64_t hash, First first) {
  const auto [entry, is_new] = firsts_.try_emplace(hash, first);
  First& known = entry->second;
  known.run = std::min(known.run, first.run);
  return is_new ? &known : nullptr;
}

void Growth::add_run(std::uint64_t run, const RunSummary& summary) {
  for (const auto& [hash, moment] : summary.feedback.observation.situations)
    note(hash, {run, state});
  for (const std::string& name : summary.seen.names) {
    First* const added = note(growth_hash(name), {run, event});
    if (added != nullptr && !is_growth_event(name)) added->kind = uncounted;
  }
  for (const Struck& one : summary.struck) {
    note(growth_hash(one.kind) + 3 * growth_hash(one.role) + 5 * growth_hash(one.phase),
         {run, fault_case});
  }
}

Json Growth::firsts() const {
  Json list = Json::array();
  for (const auto& [hash, first] : firsts_)
    list.push_back(Json::array({hash, first.run, static_cast<int>(first.kind)}));
  return list;
}

void Growth::add_shard(const Json& firsts, std::uint64_t runs) {
  for (const Json& one : firsts) {
    const std::uint64_t run = std::min(one.at(1).get<std::uint64_t>(), runs);
    note(one.at(0).get<std::uint64_t>(),
         {run == 0 ? 0 : runs_of_shards_ + run, static_cast<Kind>(one.at(2).get<int>())});
  }
  runs_of_shards_ += runs;
}

// Omits a point that is less than 1 % after the one before, unless it is the last of a kind.
Growth::Curve Growth::curve(std::uint64_t runs) const {
  Curve curve;
  std::map<std::uint64_t, ByKind> added{{0, {}}, {runs, {}}};
  for (const auto& [hash, first] : firsts_) {
    if (first.kind == uncounted) continue;
    const std::uint64_t run = std::min(first.run, runs);  // an interruption leaves gaps
    ++added[run][first.kind];
    curve.last_new[first.kind] = std::max(curve.last_new[first.kind], run);
  }
  ByKind reached = {};
  for (const auto& [run, counts] : added) {
    for (std::size_t kind = 0; kind < reached.size(); ++kind) reached[kind] += counts[kind];
    if (curve.points.empty() || run - curve.points.back().run > run / 100 || run == runs ||
        std::ranges::count(curve.last_new, run) > 0)
      curve.points.push_back({run, reached});
  }
  return curve;
}

Json Growth::json(std::uint64_t runs) const {
  const Curve whole = curve(runs);
  const auto by_kind = [](Json object, const ByKind& values) {
    for (std::size_t kind = 0; kind < values.size(); ++kind)
      object[growth_kinds[kind].key] = values[kind];
    return object;
  };
  Json points = Json::array();
  for (const Point& point : whole.points)
    points.push_back(by_kind({{"run", point.run}}, point.reached));
  return {{"last_new_run", std::ranges::max(whole.last_new)},
          {"last_new_runs", by_kind(Json::object(), whole.last_new)},
          {"curve", points}};
}

std::string Growth::text(std::uint64_t runs) const {
  const Curve whole = curve(runs);
  std::vector<std::string> parts;
  for (std::size_t kind = 0; kind < whole.last_new.size(); ++kind) {
    const std::uint64_t count = whole.points.back().reached[kind], last = whole.last_new[kind];
    if (count == 0) continue;
    parts.push_back(fmt::format("{} {}{} {}", count, growth_kinds[kind].singular,
                                count == 1 ? "" : "s",
                                last == 0 ? "in the corpus" : fmt::format("by run {}", last)));
  }
  if (parts.empty()) return "last new: never; no run reached a state, an event or a fault case\n";
  const std::uint64_t last = std::ranges::max(whole.last_new);
  return fmt::format("last new: {} of {}; reached {}\n",
                     last == 0 ? "no run" : fmt::format("run {}", last), runs,
                     fmt::join(parts, ", "));
}

std::string Growth::csv(std::uint64_t runs) const {
  std::string table = "run";
  for (const GrowthKindName& kind : growth_kinds) table += fmt::format(",{}", kind.key);
  for (const Point& point : curve(runs).points)
    table += fmt::format("\n{},{}", point.run, fmt::join(point.reached, ","));
  return table + "\n";
}

}  // namespace lockstep::sim
