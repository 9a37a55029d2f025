#include "sim/search/fuzz/fault_model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim {
namespace {

// The keys of `network` that disturb all links from the start, with their kinds of fault.
constexpr std::pair<const char*, const char*> network_noise[] = {{"loss", "lose"},
                                                                 {"duplicate", "duplicate"},
                                                                 {"duplicate_by", "duplicate"},
                                                                 {"reorder", "reorder"},
                                                                 {"reorder_by", "reorder"}};

bool ends_faults(std::string_view action) { return fault_traits(action).is_remedy(); }
bool follows_previous_fault(const Json& fault) {
  return fault.contains("after") && !fault.contains("when");
}
// Such a restart is the first start of the nodes in `down`.
bool is_first_start(const Json& fault) {
  return fault.contains("restart") && fault.value("at", "") == "0 s";
}

// A random duration counts as `otherwise`.
Duration written_duration(const Json& object, const char* key, Duration otherwise) {
  return parse_duration(object.value(key, "")).value_or(otherwise);
}

const Json& list_under(const Json& scenario, const char* key) {
  static const Json none = Json::array();
  return scenario.contains(key) ? scenario[key] : none;
}

bool declares_forged_senders(const ProtocolFormat& format) {
  if (!format.definition || !format.byzantine) return false;
  const auto& faults = format.definition->description().fuzzing.faults;
  return !faults || std::ranges::count(*faults, "forge") > 0;
}

}  // namespace

FaultModel::FaultModel(const Protocol& protocol, const Json& scenario, const std::string& file)
    : declared_(protocol) {
  if (scenario.contains("fuzz")) {
    const Document document = Document::from_text(file, Json{{"fuzz", scenario["fuzz"]}}.dump());
    // The parser compares the targets with the size of each cluster.
    written_ = read_fuzz_limits(Reader(document).object("fuzz"), protocol.format, 1'000'000,
                                fault_specs());
  }
  if (protocol.attacks) {
    for (const FaultKind& kind : protocol.attacks->survives) allowed_.emplace_back(kind.name);
    if (!written_.faults.empty()) narrow(file);
    if (has_stakes(protocol.format) && scenario.contains("config")) {
      configured_ = this->protocol();
      configured_->attacks->fixed_config = scenario["config"].dump();
      if (narrowed_) narrowed_ = configured_;
    }
    return;
  }
  allowed_ = written_.faults.empty() ? faults_of_programs(protocol.format) : written_.faults;
  if (!written_.faults.empty() || !runs_maelstrom(protocol.format)) return;
  // Maelstrom itself tests only partitions. The scenario's own faults show what else is promised.
  std::set<std::string> promised{"partition"};
  for (const Json& fault : list_under(scenario, "faults")) promised.insert(action_of(fault));
  std::erase_if(allowed_, [&](const std::string& kind) { return !promised.contains(kind); });
}

void FaultModel::narrow(const std::string& file) {
  const ProtocolFormat& format = declared_.format;
  const bool forges = declares_forged_senders(format);
  for (const std::string& kind : written_.faults) {
    // A declaration may list `slow_disk` although the protocol has no disk.
    if (allows(kind) || (kind == "forge" && forges) || (kind == "slow_disk" && !format.has_records))
      continue;
    throw ScenarioError(file, {}, "fuzz.faults",
                        fmt::format("{} does not declare that it tolerates {}; add the fault to "
                                    "its fuzzer settings, or choose from: {}",
                                    format.name, in_quotes(kind), fmt::join(kinds(), ", ")));
  }
  const auto is_left_out = [&](const std::string& kind) {
    return !ends_faults(kind) && std::ranges::count(written_.faults, kind) == 0;
  };
  const bool stops_forging = forges && is_left_out("forge");
  if (std::erase_if(allowed_, is_left_out) == 0 && !stops_forging) return;
  Attacks& attacks = *narrowed_.emplace(declared_).attacks;
  std::erase_if(attacks.survives, [&](const FaultKind& kind) { return !allows(kind.name); });
  if (stops_forging) attacks.unreachable.push_back({"forged", "fuzz.faults leaves it out"});
}

std::vector<std::string> FaultModel::kinds() const {
  std::vector<std::string> kinds = allowed_;
  std::erase_if(kinds, ends_faults);
  return kinds;
}

bool FaultModel::allows(std::string_view kind) const {
  return std::ranges::count(allowed_, kind) > 0 || (kind == "restart" && !declared_.attacks);
}

bool FaultModel::excludes(std::string_view kind) const {
  return narrowed_ && !allows(kind) && find_kind(*declared_.attacks, kind) != nullptr;
}

bool FaultModel::has_targets() const {
  return !written_.targets.empty() && std::ranges::count(written_.targets, "all") == 0;
}

bool FaultModel::has_window() const {
  return written_.from > Duration(0) || written_.until || written_.longest;
}

std::string FaultModel::action_of(const Json& fault) const {
  for (const auto& [key, value] : fault.items()) {
    const FaultSpec* const spec = find_fault_spec(key);
    if (spec != nullptr && !fault_traits(key).disturbs()) break;
    const bool may_be_request = spec == nullptr ? key == "fire" : spec->yields_to_request;
    if (may_be_request && std::ranges::count(declared_.format.verbs, key) > 0) continue;
    if (spec != nullptr || key == "fire" || (key == "kill" && !declared_.attacks)) return key;
  }
  return {};
}

std::string FaultModel::kind_of(const Json& fault, const std::string& action) const {
  if (action == "fire") return "clock";
  if (declared_.attacks) {
    const bool is_slow_write = action == "stall_disk" && fault.contains("for") && !allows(action);
    return is_slow_write && allows("slow_disk") ? "slow_disk" : action;
  }
  if (fault_traits(action).is_cut) return "partition";
  return fault[action].contains("torn") ? "torn" : action;
}

auto FaultModel::strikes_after(Strikes previous, const Json& fault) -> Strikes {
  const Json& timing = fault.contains("random") ? fault["random"] : fault;
  const bool once = fault.contains("at");
  Strikes own{written_duration(timing, once ? "at" : "from", written_duration(fault, "every", {})),
              written_duration(timing, once ? "at" : "until", longest_duration)};
  if (follows_previous_fault(fault)) own = previous;
  const Duration delay = written_duration(fault, "after", {});
  return {std::min(own.first + delay, longest_duration),
          std::min(own.last + delay, longest_duration)};
}

Duration FaultModel::time_left(Strikes strikes) const {
  const Duration longest = written_.longest.value_or(longest_duration);
  return written_.until ? std::min(longest, *written_.until - strikes.last) : longest;
}

bool FaultModel::is_in_window(const Json& fault, const std::string& action, Strikes strikes) const {
  if (written_.from > strikes.first) return false;
  if (!written_.until && !written_.longest) return true;
  if (fault[action].contains("again")) return false;
  // A crash of a node that must not restart cannot end, so only its start counts.
  const FaultSpec* const spec = find_fault_spec(action);
  const bool is_instant = action == "fire" || (spec != nullptr && spec->lasts == Lasts::no) ||
                          (action == "clock" && !fault[action].contains("drift")) ||
                          (action == "crash" && !allows("restart"));
  return written_duration(fault, "for", is_instant ? Duration(0) : longest_duration) <=
         time_left(strikes);
}

bool FaultModel::are_targets(const Json& who, const Json& fault) const {
  if (who.is_array())
    return std::all_of(who.begin(), who.end(), [&](auto& one) { return are_targets(one, fault); });
  if (!who.is_string()) return false;
  std::string name = who.get<std::string>();
  if (name == "it") {
    if (follows_previous_fault(fault)) return true;
    const std::string event = fault.value("when", "");
    name = event.substr(0, event.find(' '));
  }
  return std::ranges::count(written_.targets, name) > 0 || parse_numbered_range(name, 'c');
}

// Each link that a fault disturbs must have a target at one of its ends.
bool FaultModel::hits_only_targets(const Json& fault, const std::string& action) const {
  if (!has_targets()) return true;
  const Json& value = fault[action];
  if (fault_traits(action).targets == FaultTraits::Targets::groups) {
    return std::count_if(value.begin(), value.end(),
                         [&](const Json& group) { return !are_targets(group, fault); }) <= 1;
  }
  if (!value.is_object()) return are_targets(value, fault);
  const auto has = [&](const char* key) { return are_targets(value.value(key, Json()), fault); };
  return has("who") || has("from") || has("to");
}

std::string FaultModel::objection_to(const Json& fault, Strikes strikes) const {
  const bool restarts = (fault.contains("restart") && !is_first_start(fault)) ||
                        (fault.contains("crash") && fault.contains("for") && allows("crash"));
  if (restarts && !allows("restart")) return "restart";
  const std::string action = action_of(fault);
  if (action.empty()) return {};
  if (std::string kind = kind_of(fault, action); !allows(kind)) return kind;
  if (!hits_only_targets(fault, action)) return action + " outside fuzz.targets";
  if (!is_in_window(fault, action, strikes)) return action + " outside the times of fuzz";
  return {};
}

// Rounds have no times, and their partitions concern all nodes.
std::string FaultModel::objection_to_rounds(const Json& scenario) const {
  if (!scenario.contains("rounds") && !scenario.contains("twins") &&
      !scenario.contains("adversary"))
    return {};
  if (has_scope()) return "rounds";
  if (scenario.contains("twins") && excludes("twins")) return "twins";
  const Json adversary = scenario.value("adversary", Json::object());
  const bool has_code = adversary.contains("code");
  if ((adversary.contains("traitors") || has_code) && excludes("traitor")) return "traitor";
  if ((adversary.contains("slow") || has_code) && excludes("delay")) return "delay";
  const auto& byzantine = declared_.format.byzantine;
  const bool holds_back = byzantine && byzantine->reliable_links;
  const char* const separation = holds_back ? "reorder" : "partition";
  const std::pair<const char*, const char*> kinds[] = {
      {"partition", separation}, {"phases", separation}, {"drop", holds_back ? "reorder" : "lose"},
      {"changes", "traitor"},    {"crash", "crash"},     {"wipe", "crash"},
      {"until_round", "reorder"}};
  const bool may_separate = !byzantine || !declared_.attacks ||
                            tolerates_round_partitions(declared_.format, *declared_.attacks);
  for (const Json& round : list_under(scenario, "rounds")) {
    for (const auto& [key, kind] : kinds) {
      if (round.contains(key) && excludes(kind)) return kind;
    }
    if (!may_separate &&
        (round.contains("partition") || round.contains("phases") || round.contains("drop")))
      return separation;
  }
  return {};
}

std::set<std::string> FaultModel::excesses(const Json& scenario) const {
  if (allowed_.empty()) return {};  // the subject says nothing about its faults
  std::set<std::string> found{objection_to_rounds(scenario)};
  Strikes strikes;
  for (const Json& fault : list_under(scenario, "faults")) {
    strikes = strikes_after(strikes, fault);
    found.insert(objection_to(fault, strikes));
  }
  found.erase("");
  if (!declared_.attacks) return found;
  const Json network = scenario.value("network", Json::object());
  if (!allows("reorder") && network.value("ordering", "") != "fifo")
    found.insert("unordered links");
  for (const auto& [key, kind] : network_noise) {
    if (network.contains(key) && (!allows(kind) || has_scope())) found.insert(kind);
  }
  return found;
}

void FaultModel::fit_to_scope(Json& fault, Strikes strikes) const {
  const std::string action = action_of(fault);
  if (action.empty()) return;
  const Duration left = time_left(strikes);
  if (fault.contains("for") && left >= milliseconds(1) &&
      written_duration(fault, "for", longest_duration) > left)
    fault["for"] = to_text(left);
  const FaultTraits& traits = fault_traits(action);
  if (hits_only_targets(fault, action) || traits.keeps_victims) return;
  Dice dice(static_cast<std::uint64_t>(strikes.first.ns()));
  const std::string& target = dice.pick(written_.targets);
  Json& value = fault[action];
  if (traits.targets == FaultTraits::Targets::groups) {
    value = Json::array({Json::array({target}), Json::array({"rest"})});
  } else if (!traits.has_ends()) {
    (value.is_object() ? value["who"] : value) = target;
  } else if (value.is_object()) {
    const bool sends = dice.one_in(2);
    value[sends ? "from" : "to"] = target;
    value[sends ? "to" : "from"] = "rest";
  }
}

void FaultModel::confine_cluster(Json& scenario) const {
  const Json& faults = list_under(scenario, "faults");
  if ((!allows("crash") || has_scope()) &&
      std::none_of(faults.begin(), faults.end(), is_first_start))
    scenario.erase("down");
  Json network = scenario.value("network", Json::object());
  for (const auto& [key, kind] : network_noise) {
    if (!allows(kind) || has_scope()) network.erase(key);
  }
  if (!allows("reorder")) {
    network.erase("duplicate_by");
    network["ordering"] = "fifo";
  }
  scenario["network"] = std::move(network);
}

Json FaultModel::confine(Json scenario, bool keeps_cluster) const {
  scenario = with_declared_limits(std::move(scenario), declared_.format);
  if (!is_narrowed()) return scenario;
  if (!keeps_cluster) confine_cluster(scenario);
  if (!objection_to_rounds(scenario).empty()) {
    for (const char* key : {"twins", "rounds", "adversary"}) scenario.erase(key);
  }
  Json kept = Json::array();
  Strikes strikes;
  bool is_kept = true;
  for (Json fault : list_under(scenario, "faults")) {
    if (!is_kept && follows_previous_fault(fault)) continue;
    strikes = strikes_after(strikes, fault);
    fit_to_scope(fault, strikes);
    is_kept = objection_to(fault, strikes).empty();
    if (is_kept) kept.push_back(std::move(fault));
  }
  // Whether a leader must stay depends on which links remain cut.
  if (has_targets() && scenario.contains("expect")) scenario["expect"].erase("steady");
  scenario["faults"] = std::move(kept);
  return scenario;
}

}  // namespace lockstep::sim
