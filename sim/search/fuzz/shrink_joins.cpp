// Several faults as one.
#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/time.hpp"
#include "sim/scenario/draft.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_joined = 40;  // of longer lists things are left out first

// What strikes once and does not end by itself; nothing where it is otherwise.
std::optional<Duration> strikes_for_good_at(const DraftFault& fault) {
  return fault.has(FaultKey::length) ? std::nullopt : fault.time(FaultKey::at);
}

// Whether the end of the fault's "for" does what the remedy does.
bool undoes(const DraftFault& remedy, const DraftFault& fault) {
  const FaultSpec* const spec = find_fault_spec(fault.name());
  if (spec == nullptr) return false;
  const Remedy remedies = spec->aftermath.undone_by;
  return remedy.name() == key_of(remedies == Remedy::heal_and_restart ? Remedy::restart : remedies);
}

DraftFaults without_fault(DraftFaults faults, std::size_t index) {
  faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(index));
  return faults;
}

// Without what undoes faults; those before it last until then.
std::optional<DraftFaults> ends_as_for(const DraftFaults& faults, std::size_t index) {
  const DraftFault& remedy = faults[index];
  const auto end = strikes_for_good_at(remedy);
  if (!remedy.type()->is_remedy() || !end) return std::nullopt;
  DraftFaults joined = without_fault(faults, index);
  for (DraftFault& fault : joined) {
    const auto at = strikes_for_good_at(fault);
    if (at && *at < *end && undoes(remedy, fault)) fault.set(FaultKey::length, *end - *at);
  }
  return joined;
}

Json as_list(const Json& targets) { return targets.is_array() ? targets : Json::array({targets}); }

// Whether the action hits each of its targets on its own.
bool hits_each_target(const DraftFault& fault) {
  if (fault.name() == "campaign" || fault.name() == "start_election") return true;
  return find_fault_spec(fault.name()) != nullptr && !fault.is(FaultType::heal) &&
         fault.type()->targets == FaultTraits::Targets::who &&
         fault.type()->family != FaultTraits::Family::byzantine;
}

// Two one-way cuts as a partition, "in" and "out" as one isolation, or two lists of targets as one.
std::optional<DraftFault> joined_fault(const DraftFault& one, const DraftFault& other) {
  if (!one.equals_but_for_parameters(other)) return std::nullopt;
  const Json &way = one.parameters(), &back = other.parameters();
  DraftFault joined = one;
  if (one.is(FaultType::cut)) {
    if (way["from"] != back["to"] || way["to"] != back["from"]) return std::nullopt;
    joined.erase(FaultKey::action);
    joined.set_action(FaultType::partition,
                      Parameters::separating(FaultType::partition, TargetList(as_list(way["from"])),
                                             TargetList(as_list(way["to"]))));
  } else if (way.is_object() || back.is_object()) {
    if (!one.is(FaultType::isolate) || !way.is_object() || !back.is_object() ||
        way["who"] != back["who"])
      return std::nullopt;
    joined.edit_parameters() = way["who"];
  } else {
    if (!hits_each_target(one)) return std::nullopt;
    Json& targets = joined.edit_parameters() = as_list(way);
    for (const Json& target : as_list(back)) targets.push_back(target);
  }
  return joined;
}

}  // namespace

Candidates joined_faults(const Json& scenario) {
  Candidates out;
  const DraftFaults faults = faults_in(scenario);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (auto joined = ends_as_for(faults, i))
      out.push_back(with_faults(scenario, *std::move(joined)));
  }
  for (std::size_t i = 0; i < std::min(faults.size(), most_joined); ++i) {
    for (std::size_t k = i + 1; k < std::min(faults.size(), most_joined); ++k) {
      auto joined = joined_fault(faults[i], faults[k]);
      if (!joined) continue;
      DraftFaults fewer = without_fault(faults, k);
      fewer[i] = *std::move(joined);
      out.push_back(with_faults(scenario, std::move(fewer)));
    }
  }
  return out;
}

}  // namespace lockstep::sim
