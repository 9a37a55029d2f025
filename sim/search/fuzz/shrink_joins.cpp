// Several faults as one.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/base/time.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_joined = 40;  // of longer lists things are left out first

// What strikes once and does not end by itself; nothing where it is otherwise.
std::optional<Duration> strikes_for_good_at(const Json& fault) {
  if (!fault.contains("at") || fault.contains("for")) return std::nullopt;
  return parse_duration(fault["at"].get<std::string>());
}

// The key of the fault's action. Empty for a request.
std::string_view kind_in(const Json& fault) {
  for (const auto& [key, value] : fault.items()) {
    if (const FaultSpec* const spec = find_fault_spec(key)) return spec->key;
  }
  return {};
}

// Whether the end of the fault's "for" does what the remedy does.
bool undoes(std::string_view remedy, const Json& fault) {
  const FaultSpec* const spec = find_fault_spec(kind_in(fault));
  if (spec == nullptr) return false;
  const Remedy remedies = spec->aftermath.undone_by;
  return remedy == key_of(remedies == Remedy::heal_and_restart ? Remedy::restart : remedies);
}

// Without what undoes faults; those before it last until then.
void ends_as_for(const Json& scenario, std::size_t index, Candidates& out) {
  const Json& remedy = scenario["faults"][index];
  const std::string_view kind = kind_in(remedy);
  if (!fault_traits(kind).is_remedy()) return;
  const auto end = strikes_for_good_at(remedy);
  if (!end) return;
  Json joined = scenario;
  for (Json& fault : joined["faults"]) {
    const auto at = strikes_for_good_at(fault);
    if (at && *at < *end && undoes(kind, fault)) fault["for"] = to_text(*end - *at);
  }
  joined["faults"].erase(index);
  out.push_back(std::move(joined));
}

bool same_but(const Json& a, const Json& b, const std::string& action) {
  if (!a.contains(action) || !b.contains(action)) return false;
  Json without_a = a, without_b = b;
  without_a.erase(action);
  without_b.erase(action);
  return without_a == without_b;
}

Json as_list(const Json& targets) { return targets.is_array() ? targets : Json::array({targets}); }

// Two one-way cuts that are both ways of one.
std::optional<Json> both_ways(const Json& one, const Json& other) {
  if (!same_but(one, other, "cut")) return std::nullopt;
  const Json &way = one["cut"], &back = other["cut"];
  if (way["from"] != back["to"] || way["to"] != back["from"]) return std::nullopt;
  Json joined = one;
  joined.erase("cut");
  joined["partition"] = Json::array({as_list(way["from"]), as_list(way["to"])});
  return joined;
}

// In and out.
std::optional<Json> isolated_both_ways(const Json& one, const Json& other) {
  if (!same_but(one, other, "isolate")) return std::nullopt;
  const Json &way = one["isolate"], &back = other["isolate"];
  if (!way.is_object() || !back.is_object() || way["who"] != back["who"]) return std::nullopt;
  Json joined = one;
  joined["isolate"] = way["who"];
  return joined;
}

// The action, if it hits each of its targets on its own. Otherwise an empty string.
std::string action_with_list(const Json& fault) {
  for (const char* request : {"campaign", "start_election"}) {
    if (fault.contains(request)) return request;
  }
  const FaultTraits& traits = fault_traits(kind_in(fault));
  const bool has_list = traits.targets == FaultTraits::Targets::who &&
                        traits.family != FaultTraits::Family::byzantine && traits.key != "heal";
  return has_list ? std::string(traits.key) : "";
}

// All whom the one and the other hit at the same instant. `action` is that of `one`.
std::optional<Json> hit_together(const Json& one, const Json& other, const std::string& action) {
  if (!same_but(one, other, action) || one[action].is_object() || other[action].is_object())
    return std::nullopt;
  Json joined = one;
  joined[action] = as_list(one[action]);
  for (const Json& target : as_list(other[action])) joined[action].push_back(target);
  return joined;
}

}  // namespace

Candidates joined_faults(const Json& scenario) {
  Candidates out;
  const Json faults = scenario.value("faults", Json::array());
  for (std::size_t i = 0; i < faults.size(); ++i) ends_as_for(scenario, i, out);
  for (std::size_t i = 0; i < std::min(faults.size(), most_joined); ++i) {
    const std::string action = action_with_list(faults[i]);
    for (std::size_t k = i + 1; k < std::min(faults.size(), most_joined); ++k) {
      auto joined = both_ways(faults[i], faults[k]);
      if (!joined) joined = isolated_both_ways(faults[i], faults[k]);
      if (!joined) joined = hit_together(faults[i], faults[k], action);
      if (!joined) continue;
      out.push_back(scenario);
      out.back()["faults"][i] = std::move(*joined);
      out.back()["faults"].erase(k);
    }
  }
  return out;
}

}  // namespace lockstep::sim
