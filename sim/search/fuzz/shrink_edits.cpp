#include "sim/search/fuzz/shrink_edits.hpp"

#include <algorithm>
#include <string>

#include "core/base/time.hpp"
#include "sim/scenario/draft.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

// "n3" as 3, "c3" as 3 where the letter is 'c'; 0 when it is not of that form.
std::uint32_t number_of(const Json& name, char letter) {
  if (!name.is_string()) return 0;
  const std::string& text = name.get_ref<const std::string&>();
  if (text.size() < 2 || text.size() > 8 || text[0] != letter ||
      text.find_first_not_of("0123456789", 1) != std::string::npos)
    return 0;
  return static_cast<std::uint32_t>(std::stoul(text.substr(1)));
}

// A name after `number` is gone; nothing when it is that one's own.
std::optional<Json> renamed(const Json& name, char letter, std::uint32_t number) {
  if (name.is_string() && name.get_ref<const std::string&>().ends_with('\'')) {  // a second copy
    const auto& text = name.get_ref<const std::string&>();
    const std::size_t marks = text.find('\'');
    const auto first = renamed(text.substr(0, marks), letter, number);
    if (!first) return std::nullopt;
    return Json(first->get<std::string>() + text.substr(marks));
  }
  const auto range = parse_numbered_range(name.is_string() ? name.get<std::string>() : "", letter);
  if (range && range->first < range->second) {
    const std::uint32_t first = range->first - (range->first > number ? 1 : 0);
    const std::uint32_t last = range->second - (range->second >= number ? 1 : 0);
    const std::string end = first < last ? std::string("..") + letter + std::to_string(last) : "";
    return Json(letter + std::to_string(first) + end);
  }
  const std::uint32_t its = number_of(name, letter);
  if (its == 0 || its < number) return name;
  if (its == number) return std::nullopt;
  return Json(std::string(1, letter) + std::to_string(its - 1));
}

// Names in values, at any depth. False when what is left names nobody: a list that has become
// empty, or an object one of whose values has.
bool rename_in(Json& value, char letter, std::uint32_t number) {
  if (value.is_string()) {
    const auto name = renamed(value, letter, number);
    if (name) value = *name;
    return name.has_value();
  }
  if (value.is_object()) {
    for (auto& [key, member] : value.items()) {
      if (!rename_in(member, letter, number)) return false;
    }
    return true;
  }
  if (!value.is_array()) return true;
  const bool had_any = !value.empty();
  Json kept = Json::array();
  for (Json item : value) {
    if (rename_in(item, letter, number)) kept.push_back(std::move(item));
  }
  value = std::move(kept);
  return !had_any || !value.empty();
}

// A round keeps its place, and loses only the keys that name nobody else.
void rename_in_rounds(Json& scenario, char letter, std::uint32_t number) {
  if (scenario.contains("twins") && !rename_in(scenario["twins"], letter, number))
    scenario.erase("twins");
  if (scenario.contains("adversary") && !rename_in(scenario["adversary"], letter, number))
    scenario.erase("adversary");
  if (!scenario.contains("rounds")) return;
  for (Json& round : scenario["rounds"]) {
    for (auto item = round.begin(); item != round.end();)
      item = rename_in(*item, letter, number) ? std::next(item) : round.erase(item);
    if (round.contains("partition") && round["partition"].size() < 2) round.erase("partition");
  }
}

// "n3 sends vote". False if the trigger waits for the node that is gone.
bool rename_in_trigger(DraftFault& fault, char letter, std::uint32_t number) {
  const DraftTrigger& trigger = fault.trigger();
  const auto name = renamed(trigger.subject, letter, number);
  if (name && *name != trigger.subject)
    fault.set_trigger({name->get<std::string>(), trigger.event});
  return name.has_value();
}

void rename_in_faults(Json& scenario, char letter, std::uint32_t number) {
  rename_in_rounds(scenario, letter, number);
  Draft draft = draft_of(std::move(scenario));
  DraftFaults kept;
  for (DraftFault& fault : draft.faults) {
    if (!rename_in(fault.edit_parameters(), letter, number) ||
        !rename_in_trigger(fault, letter, number))
      continue;
    // A partition of one group is none.
    if (fault.type()->targets == FaultTraits::Targets::groups && fault.parameters().size() < 2)
      continue;
    kept.push_back(std::move(fault));
  }
  scenario = written_scenario({std::move(draft.settings), std::move(kept)});
}

void rename_in_setup(Json& scenario, std::uint32_t number) {
  if (!scenario.contains("setup")) return;
  for (auto& [part, members] : scenario["setup"].items()) {
    Json kept = Json::object();
    for (auto& [name, value] : members.items()) {
      const auto owner = renamed(Json(name), 'n', number);
      const auto about = part == "votes" ? renamed(value, 'n', number) : std::optional<Json>(value);
      if (owner && about) kept[owner->get<std::string>()] = *about;
    }
    members = std::move(kept);
  }
}

// REQUIRES: `kinds` lists every kind, in the order of their nodes.
void leave_kind(Json& scenario, std::uint32_t number) {
  if (!scenario.contains("kinds")) return;
  for (Json& listed : scenario["kinds"]) {
    const auto count = listed.get<std::uint32_t>();
    if (number <= count) {
      listed = count - 1;
      return;
    }
    number -= count;
  }
}

// The others stay in their regions, where each has a place of its own.
void leave_place(Json& scenario, std::uint32_t number) {
  const Json::json_pointer at("/network/placement");
  if (!scenario.contains(at) || scenario[at].size() < scenario["nodes"].get<std::size_t>() + 1)
    return;
  if (scenario[at].size() > 1) scenario[at].erase(number - 1);
}

void remove(Json& scenario, const std::string& part, const std::string& key) {
  scenario[part].erase(key);
  if (scenario[part].empty()) scenario.erase(part);
}

// Less on the disks: without somebody's part, or the last entries of a log.
void add_shorter_past(const Json& scenario, Candidates& out) {
  const Json setup = scenario.value("setup", Json::object());
  for (const char* part : {"logs", "terms", "votes"}) {
    const Json members = setup.value(part, Json::object());
    for (const auto& [key, value] : members.items()) {
      out.push_back(scenario);
      out.back()["setup"][part].erase(key);
    }
  }
  const Json logs = setup.value("logs", Json::object());
  for (const auto& [owner, log] : logs.items()) {
    const std::string terms = log.get<std::string>();
    for (const std::size_t most : {terms.size() / 2, terms.size() - 1}) {
      const std::size_t end = terms.rfind(' ', most);
      if (end == std::string::npos || end == 0) continue;
      out.push_back(scenario);
      out.back()["setup"]["logs"][owner] = terms.substr(0, end);
    }
  }
}

// What would strike after the end is not part of it.
DraftFaults faults_before(DraftFaults faults, Duration end) {
  const auto is_late = [&](const DraftFault& fault, FaultKey key) {
    return fault.has(key) && fault.time_or(key, end) >= end;
  };
  std::erase_if(faults, [&](const DraftFault& fault) {
    return is_late(fault, FaultKey::at) || is_late(fault, FaultKey::from);
  });
  for (DraftFault& fault : faults) {
    if (is_late(fault, FaultKey::until)) fault.set(FaultKey::until, end);
  }
  return faults;
}

void end_script(Json& scenario, Duration end) {
  const Json::json_pointer place = script_place(scenario);
  if (!scenario.contains(place) || !scenario[place].is_array()) return;
  std::erase_if(scenario[place].get_ref<Json::array_t&>(), [&](const Json& line) {
    return parse_duration(line.value("at", "0 s")).value_or(end) >= end;
  });
}

}  // namespace

Json without_node(const Json& scenario, std::uint32_t number) {
  Json less = scenario;
  less["nodes"] = scenario.value("nodes", 3u) - 1;
  leave_kind(less, number);
  if (less.contains("down")) {
    (void)rename_in(less["down"], 'n', number);
    if (less["down"].empty()) less.erase("down");
  }
  rename_in_faults(less, 'n', number);
  rename_in_setup(less, number);
  leave_place(less, number);
  return less;
}

Json without_client(const Json& scenario, std::uint32_t number) {
  Json less = scenario;
  Json& load = less["workload"];
  const std::uint32_t clients = load["clients"].get<std::uint32_t>();
  load["clients"] = clients - 1;
  rename_in_faults(less, 'c', number);
  if (!load.contains("script")) return less;
  Json kept = Json::array();
  for (Json line : load["script"]) {
    const auto client = renamed(line["client"], 'c', number);
    // Another one asks in its place.
    line["client"] = client ? *client : Json("c" + std::to_string(number == 1 ? 1 : number - 1));
    kept.push_back(std::move(line));
  }
  load["script"] = std::move(kept);
  return less;
}

Candidates fewer_nodes(const Json& scenario) {
  Candidates out;
  const std::uint32_t nodes = scenario.value("nodes", 3u);
  for (const std::uint32_t few : {1u, 2u, 3u, 4u, 5u}) {
    if (few + 1 >= nodes) continue;
    Json less = scenario;
    for (std::uint32_t n = nodes; n > few; --n) less = without_node(less, n);
    out.push_back(std::move(less));
  }
  for (std::uint32_t n = nodes; nodes > 1 && n > 0; --n) out.push_back(without_node(scenario, n));
  return out;
}

Candidates fewer_clients(const Json& scenario) {
  Candidates out;
  if (!scenario.contains("workload")) return out;
  const std::uint32_t clients = scenario["workload"].value("clients", 0U);
  Json none = scenario;
  none.erase("workload");
  for (std::uint32_t c = clients; c > 0; --c) rename_in_faults(none, 'c', c);
  if (!scenario.value("expect", Json::object()).contains("linearizable")) out.push_back(none);
  Json one = scenario;
  for (std::uint32_t c = clients; c > 1; --c) one = without_client(one, c);
  if (clients > 2) out.push_back(one);
  for (std::uint32_t c = clients; clients > 1 && c > 0; --c)
    out.push_back(without_client(scenario, c));
  return out;
}

Candidates fewer_keys(const Json& scenario) {
  Candidates out;
  for (const char* part :
       {"setup", "network", "disk", "config", "down", "budget", "until", "source", "sweep"}) {
    if (!scenario.contains(part)) continue;
    if (subject_of(scenario).has_load_in_config && part == std::string_view("config")) continue;
    out.push_back(scenario);
    out.back().erase(part);
    if (!scenario[part].is_object()) continue;
    for (const auto& [key, value] : scenario[part].items()) {
      out.push_back(scenario);
      remove(out.back(), part, key);
      // Who is placed is placed in regions.
      if (key == "regions" && scenario[part].contains("placement"))
        remove(out.back(), part, "placement");
    }
  }
  for (std::size_t i = scenario.value("down", Json::array()).size(); i > 1; --i) {
    out.push_back(scenario);
    out.back()["down"].erase(i - 1);
  }
  add_shorter_past(scenario, out);
  const Json load = scenario.value("workload", Json::object());
  for (const auto& [key, value] : load.items()) {
    if (key == "clients" || key == "script") continue;
    out.push_back(scenario);
    out.back()["workload"].erase(key);
  }
  return out;
}

Candidates shorter(const Json& scenario, const std::optional<Instant>& broke) {
  Candidates out;
  const auto before = parse_duration(scenario.value("duration", "10 s"));
  if (!before) return out;
  const DraftFaults faults = faults_in(scenario);
  const auto add = [&](Duration duration) {
    if (duration <= Duration(0) || duration >= *before) return;
    out.push_back(with_faults(scenario, faults_before(faults, duration)));
    out.back()["duration"] = to_text(duration);
    end_script(out.back(), duration);
  };
  if (broke) {
    for (const std::int64_t grain : {1'000'000'000, 100'000'000, 10'000'000, 1'000'000, 1})
      add(Duration((broke->ns() / grain + 1) * grain));
  }
  for (const std::int64_t eighths : {1, 2, 4, 6, 7}) {
    const std::int64_t part = before->ns() * eighths / 8;
    std::int64_t grain = 1'000'000'000;
    while (grain > 1 && grain * 10 > part) grain /= 10;
    add(Duration((part + grain - 1) / grain * grain));
  }
  return out;
}

}  // namespace lockstep::sim
