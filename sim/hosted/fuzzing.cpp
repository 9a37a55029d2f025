#include "sim/hosted/fuzzing.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/hosted/administration/generator.hpp"
#include "sim/hosted/cluster_layout.hpp"
#include "sim/hosted/declared_limits.hpp"
#include "sim/hosted/fuzzed_requests.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"

namespace lockstep::hosted {
namespace {

using sim::DraftFault;
using sim::FaultKey;
using sim::FaultTraits;
using sim::FaultType;
using sim::Json;

// In a list of faults, this is a power of traitors and no action of its own.
constexpr const char* forged_senders = "forge";

bool gets_by_default(const Description& description, const FaultTraits& fault) {
  const auto& byzantine = description.byzantine;
  if (fault.family == FaultTraits::Family::byzantine) return byzantine != nullptr;
  if ((fault.given_to & FaultTraits::users_protocols) == 0) return false;
  // A node that is late or has crashed would be one more faulty node.
  if (byzantine && is_synchronous(description))
    return fault.family == FaultTraits::Family::network && !fault.is_untimely();
  if (description.connections && fault.is_hidden_by_connections()) return false;
  if (!byzantine) return true;
  // So would a node that forgets its votes, or misses messages on reliable links.
  if (fault.key == "restart") return description.durable && !byzantine->reliable_links;
  return !byzantine->reliable_links || !fault.breaks_reliable_links();
}

std::vector<std::string> faults_of(const Description& description) {
  if (description.fuzzing.faults) return *description.fuzzing.faults;
  std::vector<std::string> faults;
  for (const FaultTraits& fault : sim::fault_table()) {
    if (gets_by_default(description, fault)) faults.emplace_back(fault.key);
  }
  if (description.byzantine) faults.emplace_back(forged_senders);
  return faults;
}

bool allows(const Description& description, std::string_view fault) {
  if (const auto& listed = description.fuzzing.faults)
    return std::ranges::count(*listed, fault) > 0;
  if (fault == forged_senders) return description.byzantine != nullptr;
  return gets_by_default(description, sim::fault_traits(fault));
}

const Description& description_in(const sim::Sketch& sketch) {
  return sketch.stage.format->definition->description();
}

void draw_settings(sim::Sketch& sketch) {
  const Description& description = description_in(sketch);
  const Fuzzing& fuzzing = description.fuzzing;
  std::uint32_t& nodes = sketch.stage.nodes;
  if (!draw_kinds(sketch) && (nodes < fuzzing.min_nodes || nodes > fuzzing.max_nodes ||
                              fuzzing.max_nodes > Fuzzing().max_nodes))
    nodes = sketch.dice.between(fuzzing.min_nodes, fuzzing.max_nodes);
  sketch.scenario["nodes"] = nodes;
  sketch.stage.beat = fuzzing.timescale;
  // Checking a history against the author's own model is slow.
  if (description.service && description.service->kind == Service::Kind::custom)
    sketch.stage.clients = std::min(sketch.stage.clients, 3U);
  if (description.service && description.service->is_optional && sketch.dice.one_in(3))
    sketch.stage.clients = 0;
  for (const Field& setting : description.settings) {
    if (!setting.examples.empty())
      sketch.scenario["config"][setting.name] = Json::parse(sketch.dice.pick(setting.examples));
  }
  draw_initial_voters(sketch);

  // Reordering may add as much again.
  Duration longest = sketch.owes ? fuzzing.latency / 2 : fuzzing.timescale;
  // Without faults of the network, a Byzantine protocol may rely on its timescale.
  if (description.byzantine && !sketch.owes &&
      !sim::tolerates_late_messages(faults_of(description)))
    longest = longest / 2;
  sketch.scenario["network"]["latency"] = sim::draw_latency_up_to(sketch.dice, longest);
  sim::draw_noise(sketch, std::max(longest, milliseconds(1)));
  if (description.durable && !is_synchronous(description))
    sketch.scenario["disk"]["latency"] = sim::draw_latency_up_to(sketch.dice, longest);
  Json& network = sketch.scenario["network"];
  if (is_synchronous(description)) network.erase("bandwidth");
  if (!allows(description, "lose")) network.erase("loss");
  if (!allows(description, "duplicate")) network.erase("duplicate");
  if (allows(description, "reorder") && !description.connections) return;
  network.erase("reorder");
  network.erase("reorder_by");
  network["ordering"] = "fifo";
}

void remove_forbidden_faults(sim::DraftSketch& sketch, const Description& description) {
  if (!allows(description, "restart")) sketch.scenario.erase("down");
  std::erase_if(sketch.faults, [&](const DraftFault& fault) {
    return fault.type()->in_endings && !allows(description, fault.name());
  });
}

// Half of the requests come just before a fault or another request, where they are most at risk.
Duration draw_request_time(sim::DraftSketch& sketch, const Fuzzing& fuzzing) {
  sim::Dice& dice = sketch.dice;
  if (!sketch.faults.empty() && dice.one_in(2)) {
    const auto at = dice.pick(sketch.faults).time(FaultKey::at);
    const Duration before = dice.duration(fuzzing.latency / 100, fuzzing.latency * 2);
    if (at && *at > before) return *at - before;
  }
  const Duration at = sketch.calm / 1000 * dice.below(1000);
  return Duration(at.ns() / 1000 * 1000);
}

// Keeps the faults in the order of their times, for the reader.
void add_fault(sim::DraftSketch& sketch, DraftFault fault) {
  const auto is_later = [at = fault.start()](const DraftFault& other) {
    return other.time(FaultKey::at) > at;
  };
  sketch.faults.insert(std::ranges::find_if(sketch.faults, is_later), std::move(fault));
}

// A brief crash while a request is being processed exposes state that should have been durable.
void draw_crash_after(sim::DraftSketch& sketch, const Description& description, Duration request) {
  sim::Dice& dice = sketch.dice;
  const Fuzzing& fuzzing = description.fuzzing;
  if (description.durable && dice.one_in(2) && allows(description, "slow_disk")) {
    const Duration latency = fuzzing.latency * 8;
    DraftFault slow = DraftFault::at(request, FaultType::slow_disk,
                                     sim::Parameters().who("all").latency(latency));
    slow.set(FaultKey::length, latency);
    add_fault(sketch, std::move(slow));
  }
  const Duration at = request + dice.duration(fuzzing.latency / 20, fuzzing.latency * 4);
  DraftFault crash =
      DraftFault::at(at, FaultType::crash, sim::Parameters(sim::draw_nodes(dice, sketch.stage)));
  crash.set(FaultKey::length, dice.duration(milliseconds(1), fuzzing.timescale));
  add_fault(sketch, std::move(crash));
}

void draft_requests(sim::DraftSketch& sketch) {
  const Description& description = description_in(sketch);
  remove_forbidden_faults(sketch, description);
  if (sketch.stage.clients > 0) {
    const Duration think = sketch.calm / sketch.dice.between(4, 32);
    draw_clients(sketch, std::max(think, sketch.stage.beat / 8));
  }
  draw_administration(sketch, Duration(0), sketch.calm);
  end_administration(sketch);
  const std::vector<const PayloadType*> types = fuzzed_requests(description);
  if (types.empty()) return;
  sim::Dice& dice = sketch.dice;
  const std::uint32_t count = dice.between(1, dice.pick({3U, 20U}));
  const bool crashes = !sketch.still && allows(description, "crash") &&
                       allows(description, "restart") && dice.one_in(2);
  for (std::uint32_t serial = 1; serial <= count; ++serial) {
    const PayloadType& type = *dice.pick(types);
    const Duration at = draw_request_time(sketch, description.fuzzing);
    if (crashes && dice.one_in(2)) draw_crash_after(sketch, description, at);
    Json who = dice.one_in(2) ? sim::draw_node(dice, sketch.stage)
                              : Json(sim::node_name(dice.between(1, sketch.stage.nodes)));
    sim::Parameters arguments;
    arguments.who(sim::TargetList(fit_receiver(sketch, type.name, std::move(who))));
    for (const Field& field : type.fields)
      arguments.with(field.name, draw_argument(sketch, field, serial));
    DraftFault request = DraftFault::at(at);
    request.set_action(type.name, std::move(arguments));
    add_fault(sketch, std::move(request));
  }
}

void draw_workload(sim::Sketch& sketch) { sim::through_draft(sketch, draft_requests); }

bool goes_on(const sim::Scenario& scenario, std::size_t lost) {
  const bool needs_majority = definition_of(scenario)->description().fuzzing.needs_majority;
  return needs_majority ? sim::majority_goes_on(scenario, lost) : lost < scenario.nodes;
}

// Liveness is required only of clients that wait this long for a reply.
Duration patient_attempt(const Fuzzing& fuzzing) {
  return std::max(fuzzing.timescale, fuzzing.latency * 20);
}

// Adds the time in which a client gives up its last operation and finds a node that serves it.
std::optional<Duration> owed_to_clients(sim::Scenario scenario, const sim::Harms& harms,
                                        Duration owed) {
  sim::Workload& load = scenario.workload;
  if (load.attempt_timeout < patient_attempt(definition_of(scenario)->description().fuzzing))
    return std::nullopt;
  const bool loses_nodes = harms.nodes.size() + harms.somebody + harms.spoilt > 0;
  if (loses_nodes && service_of(*scenario.format)->sticky) return std::nullopt;
  const auto stop = std::exchange(load.stop, std::nullopt);
  const auto search = sim::clients_need(scenario, harms);
  if (!search) return std::nullopt;
  // A write that is not retried tries only one node.
  owed = owed + load.timeout + *search + load.think * scenario.nodes;
  if (stop && *stop < harms.last + owed) return std::nullopt;
  return owed;
}

std::optional<Duration> owes(const sim::Scenario& scenario, const sim::Harms& harms) {
  const Fuzzing& fuzzing = definition_of(scenario)->description().fuzzing;
  Duration longest = sim::longest_message(scenario, false);
  if (scenario.limits) longest = std::min(longest, scenario.limits->max_delay.value_or(longest));
  if (!fuzzing.recovers_within || longest > fuzzing.latency || harms.one_way ||
      scenario.network.duplicate_by > Duration(0))
    return std::nullopt;
  if (!voters_can_recover(scenario, harms.nodes.size() + harms.somebody + harms.spoilt > 0))
    return std::nullopt;
  Duration owed = *fuzzing.recovers_within + harms.late;
  if (const auto& connections = definition_of(scenario)->description().connections) {
    if (!scenario.network.loss.never() && !harms.calm) return std::nullopt;  // resets never end
    owed = owed + connections->detect_within + connections->reopen_within;
  }
  return scenario.workload.clients > 0 ? owed_to_clients(scenario, harms, owed) : owed;
}

sim::FaultKind fault_kind(const std::string& name, const Description& description) {
  std::vector<std::string> known;
  for (const sim::FaultSpec* spec : sim::fault_specs()) {
    if (sim::usual({spec->key}).front().draw != nullptr &&
        (description.durable || !spec->needs_disk ||
         (description.folders && spec->key == std::string_view("wipe"))))
      known.emplace_back(spec->key);
  }
  if (std::find(known.begin(), known.end(), name) == known.end()) {
    throw std::invalid_argument("the fuzzer cannot generate the fault " + sim::in_quotes(name) +
                                " for this protocol; " + sim::suggestion(name, known));
  }
  if (name == "crash" && !allows(description, "restart")) return sim::told("crash");
  if (name == "crash" && !description.durable) return sim::crash_without_disk();
  sim::FaultKind kind = sim::usual({name}).front();
  // Nothing says which records of a user's protocol other nodes have.
  kind.spoils = kind.spoils || sim::fault_traits(name).family == FaultTraits::Family::damage;
  return kind;
}

// Whether some faults lead to the coverage condition, but the protocol gets none of them.
bool lacks_causes(const Description& description, std::string_view condition) {
  bool has_cause = false;
  for (const FaultTraits& fault : sim::fault_table()) {
    if (!fault.causes(condition)) continue;
    if (allows(description, fault.key)) return false;
    has_cause = true;
  }
  return has_cause;
}

void check_ranges(const Fuzzing& fuzzing) {
  if (fuzzing.min_nodes < 1 || fuzzing.min_nodes > fuzzing.max_nodes || fuzzing.max_nodes > 1000)
    throw std::invalid_argument("the fuzzer needs 1 <= min_nodes <= max_nodes <= 1000");
  for (const Duration duration :
       {fuzzing.timescale, fuzzing.latency, fuzzing.recovers_within.value_or(seconds(1))}) {
    if (duration < milliseconds(1) || duration > seconds(3600)) {
      throw std::invalid_argument(
          "the fuzzer's timescale, latency and recovers_within must be from 1 ms to 1 h, not " +
          to_text(duration));
    }
  }
}

}  // namespace

bool draw_kinds(sim::Sketch& sketch) {
  const std::vector<MachineKind>& kinds = description_in(sketch).kinds;
  if (kinds.empty()) return false;
  for (const MachineKind& kind : kinds)
    sketch.scenario["kinds"][kind.name] = sketch.dice.between(kind.fewest(), kind.most());
  restore_kinds(sketch);
  sketch.scenario["nodes"] = sketch.stage.nodes;
  return true;
}

void restore_kinds(sim::Sketch& sketch) {
  const Description& description = description_in(sketch);
  if (description.kinds.empty()) return;
  std::vector<std::uint32_t> counts;
  for (const MachineKind& kind : description.kinds)
    counts.push_back(sketch.scenario.at("kinds").at(kind.name).get<std::uint32_t>());
  sketch.stage.kinds = sim::number_kinds(description, counts);
  sketch.stage.nodes = sketch.stage.kinds.back().first + counts.back() - 1;
}

Json fit_receiver(sim::Sketch& sketch, std::string_view request, Json who) {
  std::vector<Json> takers;
  for (const sim::NodeKind& kind : sketch.stage.kinds) {
    if (!takes_request(description_in(sketch), kind, request)) continue;
    for (std::uint32_t n = 0; n < kind.count; ++n)
      takers.emplace_back(sim::node_name(kind.first + n));
  }
  if (takers.empty() || takers.size() == sketch.stage.nodes || std::ranges::count(takers, who) > 0)
    return who;
  return sketch.dice.pick(takers);
}

Json draw_argument(sim::Sketch& sketch, const Field& field, std::uint32_t serial) {
  sim::Dice& dice = sketch.dice;
  if (!field.examples.empty()) return Json::parse(dice.pick(field.examples));
  switch (field.kind) {
    case Field::Kind::integer: return serial;
    case Field::Kind::boolean: return dice.one_in(2);
    case Field::Kind::text: return "v" + std::to_string(serial);
    case Field::Kind::duration: return dice.span(milliseconds(1), sketch.stage.beat);
    case Field::Kind::node: return sim::node_name(dice.between(1, sketch.stage.nodes));
    case Field::Kind::any: break;
  }
  return Json::parse(field.otherwise);
}

std::vector<const PayloadType*> fuzzed_requests(const Description& description) {
  std::vector<const PayloadType*> types;
  for (const PayloadType& type : description.requests) {
    if (argument_without_values(type) == nullptr &&
        !(description.service && description.service->sent_by_clients(type.name)))
      types.push_back(&type);
  }
  return types;
}

std::vector<PayloadType> generated_requests(const sim::ProtocolFormat& format) {
  std::vector<PayloadType> types;
  for (const PayloadType* type : fuzzed_requests(format.definition->description()))
    types.push_back(*type);
  return types;
}

void draw_clients(sim::Sketch& sketch, Duration think) {
  sim::Dice& dice = sketch.dice;
  const Fuzzing& fuzzing = description_in(sketch).fuzzing;
  const Duration beat = sketch.stage.beat;
  const Duration attempt = sketch.owes ? patient_attempt(fuzzing)
                                       : dice.duration(beat / 4, beat * 2) + fuzzing.latency * 2;
  const Service& service = description_in(sketch).service.value();
  const bool has_keys = service.kind == Service::Kind::key_value || service.per_key;
  const int keys = has_keys && dice.one_in(4) ? 2 : 1;
  Json load{{"clients", sketch.stage.clients}, {"keys", keys}, {"think", to_text(think)}};
  load["attempt_timeout"] = to_text(attempt);
  load["timeout"] = to_text(attempt * dice.between(2, 6));
  const Duration backoff = std::min(attempt, beat);
  load["backoff"] = to_text(backoff / 8) + ".." + to_text(backoff / 2);
  for (const std::string& operation : sketch.stage.format->operations)
    load["mix"][operation] = dice.pick({1, 4}) * (service.is_read(operation) ? 2 : 1);
  if (service.pipelines && !service.sessions && dice.one_in(2)) load["pipeline"] = 2;
  if (!service.models.at(0).is_linearizable()) {
    // The anomalies of a weak model need several keys, and clients that move.
    if (has_keys || service.object != Service::Object::none)
      load["keys"] = dice.pick({1, 2, 2, 3, 5});
    if (!service.open_clients && !service.sticky && !description_in(sketch).byzantine)
      load["move"] = dice.pick({"0/1", "1/8", "1/2", "1/1"});
  }
  sketch.scenario["workload"] = std::move(load);
}

bool allows_forged_senders(const Description& description) {
  return allows(description, forged_senders);
}

sim::Attacks attacks_of(const Description& description) {
  const Fuzzing& fuzzing = description.fuzzing;
  check_ranges(fuzzing);
  (void)declared_limits(description);  // reports a mistake in them
  sim::Attacks attacks;
  for (const std::string& name : faults_of(description)) {
    if (name == forged_senders && description.byzantine) continue;
    if (name != "slow_disk" || description.durable)
      attacks.survives.push_back(fault_kind(name, description));
  }
  if (!allows(description, "heal")) attacks.survives.push_back(fault_kind("heal", description));
  // The attacks refer to these names.
  static const auto with_disk = sim::with_those_of_the_world({}, true),
                    without_disk = sim::with_those_of_the_world({}, false);
  for (const std::string& witness :
       description.durable || description.folders ? with_disk : without_disk) {
    if (lacks_causes(description, witness))
      attacks.unreachable.push_back({witness, "the protocol does not list the fault"});
  }
  for (const auto& [witness, limited] : {std::pair{"clock_jumped", fuzzing.max_jump == Duration(0)},
                                         std::pair{"clock_drifted", fuzzing.max_drift == 0.0}}) {
    if ((limited || fuzzing.max_skew == Duration(0)) && allows(description, "clock"))
      attacks.unreachable.push_back({witness, "the protocol's limits exclude it"});
  }
  if (description.folders && !description.durable) {
    for (const char* witness : {"records_lost", "torn_tail"}) {
      if (std::ranges::count(attacks.unreachable, witness, &sim::Unreachable::witness) == 0)
        attacks.unreachable.push_back({witness, "a folder survives a crash whole"});
    }
  }
  if (description.byzantine == nullptr)
    attacks.unreachable.push_back({"forged", "the transport authenticates senders"});
  for (const std::string& role : description.roles) {
    if (is_target(role)) attacks.roles.emplace_back(role);
  }
  attacks.draw_settings = draw_settings;
  attacks.draw_workload = draw_workload;
  sim::typed_workload = {draw_workload, draft_requests};
  attacks.goes_on = goes_on;
  attacks.owes = owes;
  return attacks;
}

}  // namespace lockstep::hosted
