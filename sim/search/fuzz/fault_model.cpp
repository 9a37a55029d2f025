#include "sim/search/fuzz/fault_model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

// The keys of `network` that disturb all links from the start, with their kinds of fault.
constexpr std::pair<const char*, const FaultType*> network_noise[] = {
    {"loss", &FaultType::lose},
    {"duplicate", &FaultType::duplicate},
    {"duplicate_by", &FaultType::duplicate},
    {"reorder", &FaultType::reorder},
    {"reorder_by", &FaultType::reorder}};

bool ends_faults(std::string_view action) { return fault_traits(action).is_remedy(); }
bool is_fired_timer(const DraftFault& fault) { return fault.name() == "fire"; }
// Such a restart is the first start of the nodes in `down`.
bool is_first_start(const DraftFault& fault) {
  return fault.is(FaultType::restart) && fault.time(FaultKey::at) == Duration(0);
}
std::string key_text(FaultType type) { return std::string(type->key); }

const Json& list_under(const Json& scenario, const char* key) {
  static const Json none = Json::array();
  return scenario.contains(key) ? scenario[key] : none;
}

const FaultSpec* server_spec_of(const DraftFault& fault, const ProtocolFormat& format) {
  return subject_of(format).shows_system_calls ? find_server_spec(fault.name()) : nullptr;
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
  std::set<std::string> promised{key_text(FaultType::partition)};
  for (const DraftFault& fault : faults_in(scenario)) {
    if (disturbs(fault)) promised.emplace(fault.name());
  }
  std::erase_if(allowed_, [&](const std::string& kind) { return !promised.contains(kind); });
}

void FaultModel::narrow(const std::string& file) {
  const ProtocolFormat& format = declared_.format;
  const bool forges = declares_forged_senders(format);
  for (const std::string& kind : written_.faults) {
    // A declaration may list `slow_disk` although the protocol has no disk.
    if (allows(kind) || (kind == "forge" && forges) ||
        (kind == FaultType::slow_disk->key && !format.has_records))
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
  return std::ranges::count(allowed_, kind) > 0 ||
         (kind == FaultType::restart->key && !declared_.attacks);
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

bool FaultModel::disturbs(const DraftFault& fault) const {
  if (server_spec_of(fault, declared_.format) != nullptr) return true;
  const FaultSpec* const spec = find_fault_spec(fault.name());
  if (spec != nullptr && !fault.type()->disturbs()) return false;
  const bool may_be_request = spec == nullptr ? is_fired_timer(fault) : spec->yields_to_request;
  if (may_be_request && std::ranges::count(declared_.format.verbs, fault.name()) > 0) return false;
  return spec != nullptr || is_fired_timer(fault) ||
         (fault.is(FaultType::kill) && !declared_.attacks);
}

FaultType FaultModel::kind_of(const DraftFault& fault) const {
  if (is_fired_timer(fault)) return FaultType::clock;
  if (declared_.attacks) {
    const bool is_slow_write =
        fault.is(FaultType::stall_disk) && fault.has(FaultKey::length) && !allows(fault.type());
    return is_slow_write && allows(FaultType::slow_disk) ? FaultType::slow_disk : fault.type();
  }
  if (server_spec_of(fault, declared_.format) != nullptr)
    return FaultType(traits_for_servers(fault.name()));
  if (fault.type()->is_cut) return FaultType::partition;
  return fault.parameters().contains("torn") ? FaultType::torn : fault.type();
}

auto FaultModel::strikes_after(Strikes previous, const DraftFault& fault) -> Strikes {
  const bool once = fault.has(FaultKey::at);
  Strikes own{fault.time_or(once ? FaultKey::at : FaultKey::from, fault.time_or(FaultKey::every)),
              fault.time_or(once ? FaultKey::at : FaultKey::until, longest_duration)};
  if (fault.is_sequel()) own = previous;
  const Duration delay = fault.time_or(FaultKey::after);
  return {std::min(own.first + delay, longest_duration),
          std::min(own.last + delay, longest_duration)};
}

Duration FaultModel::time_left(Strikes strikes) const {
  const Duration longest = written_.longest.value_or(longest_duration);
  return written_.until ? std::min(longest, *written_.until - strikes.last) : longest;
}

bool FaultModel::is_in_window(const DraftFault& fault, Strikes strikes) const {
  if (written_.from > strikes.first) return false;
  if (!written_.until && !written_.longest) return true;
  if (fault.parameters().contains("again")) return false;
  // A crash of a node that must not restart cannot end, so only its start counts.
  const FaultSpec* spec = server_spec_of(fault, declared_.format);
  if (spec == nullptr) spec = find_fault_spec(fault.name());
  const bool is_instant = is_fired_timer(fault) || (spec != nullptr && spec->lasts == Lasts::no) ||
                          (fault.is(FaultType::clock) && !fault.parameters().contains("drift")) ||
                          (fault.is(FaultType::crash) && !allows(FaultType::restart));
  return fault.time_or(FaultKey::length, is_instant ? Duration(0) : longest_duration) <=
         time_left(strikes);
}

bool FaultModel::is_target(const std::string& name, const DraftFault& fault) const {
  if (name == "it" && fault.is_sequel()) return true;
  const std::string& meant = name == "it" ? fault.trigger().subject : name;
  return std::ranges::count(written_.targets, meant) > 0 || parse_numbered_range(meant, 'c');
}

// Each link that a fault disturbs must have a target at one of its ends.
bool FaultModel::hits_only_targets(const DraftFault& fault) const {
  if (!has_targets()) return true;
  const std::vector<Names> lists = fault.targets();
  const auto fitting = std::ranges::count_if(lists, [&](const Names& names) {
    return std::ranges::all_of(names, [&](const auto& name) { return is_target(name, fault); });
  });
  const bool has_groups = fault.type()->targets == FaultTraits::Targets::groups;
  return fitting >= (has_groups ? std::ssize(lists) - 1 : 1);
}

std::string FaultModel::objection_to(const DraftFault& fault, Strikes strikes) const {
  const bool restarts =
      (fault.is(FaultType::restart) && !is_first_start(fault)) ||
      (fault.is(FaultType::crash) && fault.has(FaultKey::length) && allows(FaultType::crash));
  if (restarts && !allows(FaultType::restart)) return key_text(FaultType::restart);
  if (!disturbs(fault)) return {};
  if (const FaultType kind = kind_of(fault); !allows(kind)) return key_text(kind);
  const std::string action(fault.name());
  if (!hits_only_targets(fault)) return action + " outside fuzz.targets";
  if (!is_in_window(fault, strikes)) return action + " outside the times of fuzz";
  return {};
}

// Rounds have no times, and their partitions concern all nodes.
std::string FaultModel::objection_to_rounds(const Json& scenario) const {
  if (!scenario.contains("rounds") && !scenario.contains("twins") &&
      !scenario.contains("adversary"))
    return {};
  if (has_scope()) return "rounds";
  if (scenario.contains("twins") && excludes(FaultType::twins)) return key_text(FaultType::twins);
  const Json adversary = scenario.value("adversary", Json::object());
  const bool has_code = adversary.contains("code");
  if ((adversary.contains("traitors") || has_code) && excludes(FaultType::traitor))
    return key_text(FaultType::traitor);
  if ((adversary.contains("slow") || has_code) && excludes(FaultType::delay))
    return key_text(FaultType::delay);
  const auto& byzantine = declared_.format.byzantine;
  const bool holds_back = byzantine && byzantine->reliable_links;
  const FaultType separation = holds_back ? FaultType::reorder : FaultType::partition;
  const std::pair<const char*, FaultType> kinds[] = {
      {"partition", separation},
      {"phases", separation},
      {"drop", holds_back ? FaultType::reorder : FaultType::lose},
      {"changes", FaultType::traitor},
      {"crash", FaultType::crash},
      {"wipe", FaultType::crash},
      {"until_round", FaultType::reorder}};
  const bool may_separate = !byzantine || !declared_.attacks ||
                            tolerates_round_partitions(declared_.format, *declared_.attacks);
  for (const Json& round : list_under(scenario, "rounds")) {
    for (const auto& [key, kind] : kinds) {
      if (round.contains(key) && excludes(kind)) return key_text(kind);
    }
    if (!may_separate &&
        (round.contains("partition") || round.contains("phases") || round.contains("drop")))
      return key_text(separation);
  }
  return {};
}

std::set<std::string> FaultModel::excesses(const Json& settings, const DraftFaults& faults) const {
  if (allowed_.empty()) return {};  // the subject says nothing about its faults
  std::set<std::string> found{objection_to_rounds(settings)};
  Strikes strikes;
  for (const DraftFault& fault : faults) {
    strikes = strikes_after(strikes, fault);
    found.insert(objection_to(fault, strikes));
  }
  found.erase("");
  if (!declared_.attacks) return found;
  const Json network = settings.value("network", Json::object());
  if (!allows(FaultType::reorder) && network.value("ordering", "") != "fifo")
    found.insert("unordered links");
  for (const auto& [key, kind] : network_noise) {
    if (network.contains(key) && (!allows(*kind) || has_scope())) found.insert(key_text(*kind));
  }
  return found;
}

void FaultModel::fit_to_scope(DraftFault& fault, Strikes strikes) const {
  if (!disturbs(fault)) return;
  const Duration left = time_left(strikes);
  if (fault.has(FaultKey::length) && left >= milliseconds(1) &&
      fault.time_or(FaultKey::length, longest_duration) > left)
    fault.set(FaultKey::length, left);
  const FaultType type = fault.type();
  if (hits_only_targets(fault) || type->keeps_victims) return;
  Dice dice(static_cast<std::uint64_t>(strikes.first.ns()));
  const std::string& target = dice.pick(written_.targets);
  const bool has_options = fault.parameters().is_object();
  Parameters aimed(fault.parameters());
  if (type->targets == FaultTraits::Targets::groups) {
    aimed = Parameters::separating(type, Names{target}, Names{"rest"});
  } else if (!type->has_ends() && !has_options) {
    aimed = Parameters::only(target);
  } else if (!type->has_ends()) {
    aimed.who(target);
  } else if (has_options) {
    const bool sends = dice.one_in(2);
    aimed.at_end(sends, target).at_end(!sends, "rest");
  }
  fault.set_action(fault.name(), std::move(aimed));
}

void FaultModel::confine_cluster(Draft& draft) const {
  Json& scenario = draft.settings;
  if ((!allows(FaultType::crash) || has_scope()) &&
      std::ranges::none_of(draft.faults, is_first_start))
    scenario.erase("down");
  Json network = scenario.value("network", Json::object());
  for (const auto& [key, kind] : network_noise) {
    if (!allows(*kind) || has_scope()) network.erase(key);
  }
  if (!allows(FaultType::reorder)) {
    network.erase("duplicate_by");
    network["ordering"] = "fifo";
  }
  scenario["network"] = std::move(network);
}

void FaultModel::confine(Draft& draft, bool keeps_cluster) const {
  Json& scenario = draft.settings;
  add_declared_limits(scenario, draft.faults, declared_.format);
  if (!is_narrowed()) return;
  if (!keeps_cluster) confine_cluster(draft);
  if (!objection_to_rounds(scenario).empty()) {
    for (const char* key : {"twins", "rounds", "adversary"}) scenario.erase(key);
  }
  DraftFaults kept;
  Strikes strikes;
  bool is_kept = true;
  for (DraftFault& fault : draft.faults) {
    if (!is_kept && fault.is_sequel()) continue;
    strikes = strikes_after(strikes, fault);
    fit_to_scope(fault, strikes);
    is_kept = objection_to(fault, strikes).empty();
    if (is_kept) kept.push_back(std::move(fault));
  }
  // Whether a leader must stay depends on which links remain cut.
  if (has_targets() && scenario.contains("expect")) scenario["expect"].erase("steady");
  scenario["faults"] = Json::array();
  draft.faults = std::move(kept);
}

}  // namespace lockstep::sim
