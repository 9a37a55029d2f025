#include "sim/search/fuzz/shrink_rounds.hpp"

#include <algorithm>
#include <string>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// Removes a name at any depth, and the lists that become empty.
void erase_name(Json& value, const Json& name) {
  if (!value.is_structured()) return;
  for (auto item = value.begin(); item != value.end();) {
    const bool was_empty = item->empty();
    erase_name(*item, name);
    const bool gone = *item == name || (item->is_array() && item->empty() && !was_empty);
    item = gone ? value.erase(item) : std::next(item);
  }
}

void add_fewer_twins(const Json& scenario, Candidates& out) {
  for (const Json& twin : scenario.value("twins", Json::array())) {
    Json& less = out.emplace_back(scenario);
    if (less.contains("rounds")) erase_name(less["rounds"], twin.get<std::string>() + "'");
    erase_name(less["twins"], twin);
    if (less["twins"].empty() || less["twins"] == twin) less.erase("twins");
  }
}

// A node is never just left out of a partition, because it would then reach every group.
void add_merged_groups(const Json& scenario, const Json::json_pointer& place, Candidates& out) {
  const Json& groups = scenario[place];
  for (std::size_t later = 1; groups.size() > 2 && later < groups.size(); ++later) {
    for (std::size_t earlier = 0; earlier < later; ++earlier) {
      if (!groups[earlier].is_array()) continue;
      Json& merged = out.emplace_back(scenario)[place];
      for (const Json& name : groups[later]) merged[earlier].push_back(name);
      merged.erase(later);
    }
  }
}

// Without one member of the value at `place`, at any depth. The parser rejects the candidates that
// lack a required key.
void add_without_members(const Json& scenario, const Json::json_pointer& place, Candidates& out) {
  const Json& value = scenario[place];
  if (!value.is_structured()) return;
  if (place.back() == "partition" || place.parent_pointer().back() == "phases")
    return add_merged_groups(scenario, place, out);
  for (const auto& [key, member] : value.items()) {
    if (key == "message") continue;  // the name tells the reader which message matters
    Json& less = out.emplace_back(scenario)[place];
    if (less.is_array()) {
      less.erase(std::stoul(key));
    } else {
      less.erase(key);
    }
  }
  for (const auto& [key, member] : value.items()) add_without_members(scenario, place / key, out);
}

// Without one item of a list, at any depth. A message needs all of its fields.
void add_shorter_lists(const Json& scenario, const Json::json_pointer& place, Candidates& out) {
  const Json& value = scenario[place];
  if (!value.is_structured()) return;
  for (std::size_t i = 0; value.is_array() && i < value.size(); ++i)
    out.emplace_back(scenario)[place].erase(i);
  for (const auto& [key, member] : value.items()) add_shorter_lists(scenario, place / key, out);
}

std::uint64_t repetitions(const Json& round) {
  const Json repeat = round.value("repeat", Json(1));
  return repeat.is_number() ? repeat.get<std::uint64_t>() : 1;
}

// With fewer repetitions of an entry, or with the next entry as a further repetition.
void add_other_repetitions(const Json& scenario, std::size_t i, Candidates& out) {
  const Json& rounds = scenario["rounds"];
  const std::uint64_t repeat = repetitions(rounds[i]);
  for (const std::uint64_t fewer : {repeat / 2, repeat - 1}) {
    if (fewer > 1) out.emplace_back(scenario)["rounds"][i]["repeat"] = fewer;
  }
  if (i + 1 == rounds.size()) return;
  for (const std::size_t dropped : {i + 1, i}) {
    Json& joined = out.emplace_back(scenario)["rounds"];
    joined.erase(dropped);
    joined[i]["repeat"] = repeat + repetitions(rounds[i + 1]);
  }
}

// Removing a strategy changes the random numbers of the others. One that remains alone is therefore
// made to apply more often.
Candidates shorter_strategy_lists(const Json::array_t& does) {
  Candidates lists;
  for (const char* ratio : {"1/1", "1/3"}) {
    for (const Json& one : does) lists.emplace_back(Json::array({one}))[0].front()["ratio"] = ratio;
  }
  for (const std::ptrdiff_t parts : {2, 4}) {
    for (std::ptrdiff_t part = 0; part < parts; ++part) {
      Json::array_t rest = does;
      rest.erase(rest.begin() + std::ssize(does) * part / parts,
                 rest.begin() + std::ssize(does) * (part + 1) / parts);
      lists.emplace_back(std::move(rest));
    }
  }
  return lists;
}

std::uint32_t needed_requests(const Scenario& scenario) {
  const auto& declared = scenario.format->byzantine;
  if (!declared || declared->progress != byzantine::Progress::once) return 0;
  return static_cast<std::uint32_t>(
      std::count_if(scenario.faults.begin(), scenario.faults.end(),
                    [](const Fault& fault) { return std::holds_alternative<Tell>(fault.action); }));
}

// What a scenario asks of the protocol.
struct Demands {
  std::uint32_t excess_traitors = 0;  // beyond the fault bound
  std::int64_t left_down = 0;         // crashes in rounds, less the restarts
  std::uint32_t requests = 0;         // counted if progress may be impossible without them
  bool progress = false, progress_is_owed = false;
  bool has_stakes = false;  // which may change with the config
};

// Nothing for a scenario that is invalid, or whose protocol tolerates no traitors.
std::optional<Demands> demands_of(const Json& json) {
  Scenario scenario;
  try {
    scenario = read_generated("shrunk", json);
    (void)FaultBound(scenario);  // the stakes may not fit
  } catch (const ScenarioError&) {
    return std::nullopt;
  }
  const auto& attacks = protocol_named(scenario.protocol).attacks;
  if (!scenario.format->byzantine && !(attacks && survives_treason(*attacks))) return std::nullopt;
  const std::uint32_t bound = tolerated_traitors(*scenario.format, scenario.nodes);
  Demands demands{std::max(traitors_in(scenario).size(), bound) - bound};
  if (has_stakes(*scenario.format)) {
    demands.excess_traitors = FaultBound(scenario).allows(traitors_in(scenario)) ? 0 : 1;
    demands.has_stakes = true;
  }
  for (const Json& round : json.value("rounds", Json::array()))
    demands.left_down +=
        std::ssize(round.value("crash", Json())) - std::ssize(round.value("restart", Json()));
  demands.requests = needed_requests(scenario);
  const auto deadline =
      parse_duration(json.value("calm", Json::object()).value("progress_within", ""));
  const auto owed = deadline ? progress_owed_within(scenario) : std::nullopt;
  demands.progress = deadline.has_value();
  demands.progress_is_owed = owed && *owed <= *deadline;
  return demands;
}

bool has_same_timing(const Json& one, const Json& other) {
  const auto keys = {"nodes", "config", "network", "disk", "workload", "faults"};
  return std::all_of(keys.begin(), keys.end(), [&](const char* key) {
    return one.value(key, Json()) == other.value(key, Json());
  });
}

}  // namespace

Candidates plainer_rounds(const Json& scenario) {
  Candidates out;
  add_fewer_twins(scenario, out);
  if (scenario.contains("calm") && !scenario["calm"].contains("progress_within"))
    out.emplace_back(scenario).erase("calm");
  if (!scenario.contains("rounds")) return out;
  out.emplace_back(scenario).erase("rounds");
  const std::size_t size = scenario["rounds"].size();
  for (std::size_t i = size; i-- > 0;) {
    out.emplace_back(scenario)["rounds"].erase(i);
    out.emplace_back(scenario)["rounds"][i] = Json::object();
  }
  for (std::size_t i = size; i-- > 0;) {
    add_without_members(scenario, Json::json_pointer("/rounds") / i, out);
    add_other_repetitions(scenario, i, out);
  }
  return out;
}

Candidates plainer_adversary(const Json& scenario) {
  Candidates out;
  if (!scenario.contains("adversary")) return out;
  out.emplace_back(scenario).erase("adversary");
  const Json::json_pointer adversary("/adversary");
  for (const auto& [key, member] : scenario[adversary].items()) {
    out.emplace_back(scenario)[adversary].erase(key);
    if (key != "sends") add_without_members(scenario, adversary / key, out);
  }
  const Json sends = scenario[adversary].value("sends", Json::array());
  for (std::size_t i = 0; i < sends.size(); ++i) {
    add_without_members(scenario, adversary / "sends" / i / "to", out);
    add_shorter_lists(scenario, adversary / "sends" / i / "message", out);
    // A round time reads better.
    const Duration at = parse_duration(sends[i].value("at", "")).value_or(Duration(0));
    for (const std::int64_t unit : {1'000'000, 100'000, 10'000}) {
      for (const std::int64_t up : {0, 1}) {
        out.emplace_back(scenario)[adversary]["sends"][i]["at"] =
            to_text(Duration((at.ns() / unit + up) * unit));
      }
    }
  }
  return out;
}

Candidates with_scripted_messages(const Json& scenario, const std::string& composed) {
  Json scripted = scenario;
  scripted["adversary"].erase("compose");
  if (!composed.empty()) scripted["adversary"]["sends"] = Json::parse(composed);
  if (!scripted["adversary"].contains("sends")) scripted["adversary"]["sends"] = Json::array();
  return {std::move(scripted)};
}

Candidates fewer_strategies(const Json& scenario) {
  Candidates out;
  const DraftFaults faults = faults_in(scenario);
  for (std::size_t i = faults.size(); i-- > 0;) {
    const Json& traitor = faults[i].parameters();
    if (!faults[i].is(FaultType::traitor) || !traitor.contains("does") ||
        traitor["does"].size() <= 3)
      continue;
    for (Json& list : shorter_strategy_lists(traitor["does"].get_ref<const Json::array_t&>())) {
      DraftFault plainer = faults[i];
      plainer.edit_parameters()["does"] = std::move(list);
      out.push_back(with_fault(scenario, i, std::move(plainer)));
    }
  }
  return out;
}

std::uint64_t count_rounds(const Json& scenario) {
  std::uint64_t count = 0;
  for (const Json& round : scenario.value("rounds", Json::array())) count += repetitions(round);
  return count;
}

void keep_fair(Candidates& candidates, const Json& original) {
  const auto before = candidates.empty() ? std::nullopt : demands_of(original);
  if (!before) return;
  std::erase_if(candidates, [&](const Json& candidate) {
    const bool same_size = candidate.value("nodes", Json()) == original.value("nodes", Json());
    if (same_size && !before->progress && !before->has_stakes)
      return false;  // no step adds a traitor
    const auto after = demands_of(candidate);
    if (!after || after->excess_traitors > before->excess_traitors) return true;
    if (!before->progress) return false;
    if (after->left_down > before->left_down || after->requests < before->requests) return true;
    return !after->progress_is_owed &&
           (before->progress_is_owed || !has_same_timing(candidate, original));
  });
}

}  // namespace lockstep::sim
