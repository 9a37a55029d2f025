// Faults that are less involved.
#include <algorithm>
#include <string>
#include <utility>

#include "core/base/time.hpp"
#include "sim/scenario/draft.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {
namespace {

using Place = Json::json_pointer;  // within the parameters of a fault

// The parameters of a copy of the fault, which is appended to `out`.
Json& edit_copy(const DraftFault& fault, DraftFaults& out) {
  return out.emplace_back(fault).edit_parameters();
}

// At one of the instants in place of many.
void once(const DraftFault& fault, DraftFaults& out) {
  const auto add = [&](Duration at) {
    DraftFault& single = out.emplace_back(fault);
    for (const FaultKey key : {FaultKey::every, FaultKey::from, FaultKey::until, FaultKey::random})
      single.erase(key);
    single.set(FaultKey::at, at);
    single.put_first(FaultKey::at);
  };
  if (const auto period = fault.time(FaultKey::every)) {
    for (std::int64_t k = 0; k < 6; ++k) add(fault.time_or(FaultKey::from, *period) + *period * k);
  }
  const Duration from = fault.time_or(FaultKey::from), until = fault.time_or(FaultKey::until);
  if (!fault.has(FaultKey::random) || until <= from) return;
  for (std::int64_t eighth = 1; eighth < 8; ++eighth) add(from + (until - from) * eighth / 8);
  if (fault.times() > 1) out.emplace_back(fault).set_times(fault.times() - 1);
}

// One target of a list alone, or without one of them.
void fewer_targets(const DraftFault& fault, const Place& place, DraftFaults& out) {
  const Json& value = fault.parameters().at(place);
  if (!value.is_array() || value.empty()) return;
  if (value.size() > 1) {
    for (std::size_t i = value.size(); i > 0; --i) edit_copy(fault, out)[place].erase(i - 1);
  } else if (value[0].is_string()) {
    edit_copy(fault, out)[place] = value[0];
  }
}

// Who is drawn, or everybody, as one node. A role says more than a number.
void named_targets(const DraftFault& fault, const Place& place, std::uint32_t nodes,
                   DraftFaults& out) {
  const Json& value = fault.parameters().at(place);
  if (value.is_array()) {
    for (std::size_t i = 0; i < value.size(); ++i) named_targets(fault, place / i, nodes, out);
    return;
  }
  if (!value.is_string()) return;
  const auto& text = value.get_ref<const std::string&>();
  const auto drawn = {"random", "any", "majority", "minority", "rest", "all"};
  const bool is_group = text.find_first_of(" %/.") != std::string::npos;  // "20 %", "n2..n9"
  if (!is_group && std::find(drawn.begin(), drawn.end(), text) == drawn.end()) return;
  const std::uint32_t first = parse_numbered_range(text, 'n').value_or(std::pair(1U, 1U)).first;
  for (std::uint32_t n = first; n <= std::min(nodes, first + 4); ++n)
    edit_copy(fault, out)[place] = "n" + std::to_string(n);
}

void plainer_targets(const DraftFault& fault, const Place& place, std::uint32_t nodes,
                     DraftFaults& out) {
  fewer_targets(fault, place, out);
  named_targets(fault, place, nodes, out);
}

// {"who": "n1"} as "n1", where nothing else is said.
void unwrap(Json& value) {
  if (!value.is_object() || value.size() != 1) return;
  const Json only = value.begin().value();
  const std::string key = value.begin().key();
  if (key == "who" || key == "ratio" || key == "by") value = only;
}

// Without one of the things that it may leave unsaid.
void without_options(const DraftFault& fault, DraftFaults& out) {
  for (const FaultKey key : {FaultKey::length, FaultKey::from, FaultKey::until, FaultKey::times}) {
    if (fault.has(key) && (key == FaultKey::length || !fault.has(FaultKey::random)))
      out.emplace_back(fault).erase(key);
  }
  const Json& parameters = fault.parameters();
  if (!parameters.is_object()) return;
  unwrap(edit_copy(fault, out));
  if (fault.type()->targets == FaultTraits::Targets::ends ||
      (fault.is(FaultType::clock) && parameters.size() == 2))
    return;
  for (const auto& [key, value] : parameters.items()) {
    const auto needed = {"who", "ratio", "by", "bandwidth", "latency", "does", "timer"};
    if (std::find(needed.begin(), needed.end(), key) != needed.end()) continue;
    Json& fewer = edit_copy(fault, out);
    fewer.erase(key);
    unwrap(fewer);
    // A jump is done at once.
    if (key == "drift") out.back().erase(FaultKey::length);
  }
}

// An adversary with fewer strategies, and each of them about more messages and receivers.
void plainer_treason(const DraftFault& fault, std::uint32_t nodes, DraftFaults& out) {
  const Place list("/does");
  const Json& does = fault.parameters().at(list);
  for (std::size_t i = does.size(); does.size() > 1 && i > 0; --i)
    edit_copy(fault, out)[list].erase(i - 1);
  for (std::size_t i = 0; i < does.size(); ++i) {
    const std::string kind = does[i].begin().key();
    const Place place = list / i / kind;
    const Json& told = fault.parameters().at(place);
    for (const char* key : {"to", "message", "ratio", "times", "field"}) {
      const bool needed = std::string(key) == "field" && !told.contains("as");
      if (!told.contains(key) || needed) continue;
      Json& plainer = edit_copy(fault, out)[place];
      plainer.erase(key);
      if (std::string(key) != "field") continue;
      for (const char* amount : {"set", "add"}) plainer.erase(amount);
    }
    if (told.contains("field") && told.contains("as") && kind == "lie")
      edit_copy(fault, out)[place].erase("as");
    if (told.contains("to")) plainer_targets(fault, place / "to", nodes, out);
  }
}

void plainer_action(const DraftFault& fault, std::uint32_t nodes, DraftFaults& out) {
  if (!fault.has(FaultKey::action)) return;
  const Place whole;
  const Json& value = fault.parameters();
  without_options(fault, out);
  if (fault.is(FaultType::traitor)) plainer_treason(fault, nodes, out);
  if (fault.type()->targets == FaultTraits::Targets::groups) {
    if (value.size() > 2) fewer_targets(fault, whole, out);
    for (std::size_t g = 0; g < value.size(); ++g) {
      if (value[g].size() > 1) fewer_targets(fault, whole / g, out);
      named_targets(fault, whole / g, nodes, out);
    }
  } else if (value.is_object()) {
    for (const char* key : {"who", "from", "to", "second"}) {
      if (value.contains(key)) plainer_targets(fault, whole / key, nodes, out);
    }
  } else if (!fault.type()->is_remedy()) {
    plainer_targets(fault, whole, nodes, out);
  }
}

}  // namespace

Candidates plainer_faults(const Json& scenario) {
  Candidates out;
  const DraftFaults faults = faults_in(scenario);
  const std::uint32_t nodes = scenario.value("nodes", 3u);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    DraftFaults plainer;
    once(faults[i], plainer);
    plainer_action(faults[i], nodes, plainer);
    for (DraftFault& fault : plainer) out.push_back(with_fault(scenario, i, std::move(fault)));
  }
  return out;
}

}  // namespace lockstep::sim
