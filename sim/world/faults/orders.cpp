// What nodes are told to do, and what they find when they measure themselves.
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/hospital.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/faults/limiter.hpp"

namespace lockstep::sim {
namespace {

FaultAction read_vitals(const Value& value, const ParseContext& context) {
  if (!context.format.measures)
    value.fail_at_key("nodes of the protocol " + context.format.name +
                      " do not report health metrics; leave this out");
  Reader reader = value.object();
  if (const auto hospital =
          key::take(reader, "hospital", "object",
                    "Sets all [hospital metrics](protocols/election.md#hospital-data) of a running "
                    "node, in place of `cpu` and `memory`.")) {
    if (reader.has("cpu") || reader.has("memory"))
      hospital->fail_at_key(
          "'hospital' cannot be combined with 'cpu' or 'memory'; split this into two faults");
    Tell tell{read_nodes(need_who(reader), context),
              std::string(hospital_verb) + read_hospital_figures(*hospital).dump()};
    reader.finish();
    return tell;
  }
  Measure measure{read_nodes(need_who(reader), context),
                  key::get(reader, "cpu", key::ratio,
                           {"The used share of the processor.", "required without `hospital`"}),
                  {1, 4}};
  key::read(reader, "memory", key::ratio, measure.memory, "The used share of the memory.");
  reader.finish();
  return measure;
}

FaultAction read_members(const Value& value, const ParseContext& context) {
  if (!context.format.changes_members)
    value.fail_at_key("the members of the protocol " + context.format.name +
                      " cannot be changed; leave this out");
  Reader reader = value.object();
  ChangeMembers change;
  if (const auto add = key::take(reader, "add", "targets", "The nodes that become members."))
    change.who = read_nodes(*add, context);
  if (const auto remove =
          key::take(reader, "remove", "targets", "The nodes that stop being members."))
    change.second = read_nodes(*remove, context);
  key::read(reader, "learners", key::boolean, change.learners,
            "Raft: the added nodes do not vote until they are added a second time.");
  key::read(reader, "cancel", key::boolean, change.cancel, "Raft: cancel a pending change.");
  reader.finish();
  if (change.who.empty() && change.second.empty() && !change.cancel)
    reader.fail("the membership change is empty; name nodes to 'add' or to 'remove'");
  return change;
}

void fire_named_timer(const std::string& timer, std::uint32_t node, FaultInjector& faults) {
  FaultLimiter* const limiter = faults.limiter();
  const Duration allowed =
      limiter != nullptr ? limiter->longest_jump_ahead(node) : longest_duration;
  const auto early = faults.world().is_up(node)
                         ? faults.simulation().fire_timer(node, timer, allowed)
                         : std::nullopt;
  const std::string which = timer + " at " + faults.names({{node}});
  if (!early) return faults.tell("skipped", "no pending timer " + which, {});
  if (*early > allowed)
    return faults.tell("skipped", "firing " + which + " would exceed the clock's limits", {});
  ClockFault jump{{}, *early, {}};
  if (limiter != nullptr) limiter->admit_clock(jump, {node}, Duration(0));
  faults.tell("tell", "fired " + which + ", " + to_text(*early) + " early", {node});
}

}  // namespace

bool names_timer(std::string_view name, std::string_view label) {
  return name == label || name == label.substr(0, label.find_first_of("({"));
}

std::uint32_t permille(Ratio ratio) {
  return static_cast<std::uint32_t>(std::uint64_t{ratio.numerator} * 1000 / ratio.denominator);
}

constinit const FaultSpec Measure::spec{
    .key = "vitals",
    .read = read_vitals,
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          const Measure& found = std::get<Measure>(fault.action);
          faults.tell("vitals",
                      faults.names({who[0]}) + ": CPU at " + std::to_string(permille(found.cpu)) +
                          ", memory at " + std::to_string(permille(found.memory)) + " per mille",
                      who[0]);
          for (const auto node : who[0]) faults.world().measure(node, found);
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the order", .looks = Looks::like_its_deeds},
    .aftermath = no_aftermath,
    .draw = nullptr};

constinit const FaultSpec ChangeMembers::spec{
    .key = "change_members",
    .read = read_members,
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          const auto& change = std::get<ChangeMembers>(fault.action);
          std::string verb = "change_members", text = "change the members:";
          for (const auto node : who[0]) verb += " +" + std::to_string(node + 1);
          for (const auto node : who[1]) verb += " -" + std::to_string(node + 1);
          if (change.learners) verb += " learners";
          if (change.cancel) {
            verb += " cancel";
            text += " take back what waits";
          }
          if (!who[0].empty())
            text += (change.learners ? " add as learners " : " add ") + faults.names({who[0]});
          if (!who[1].empty()) text += " remove " + faults.names({who[1]});
          faults.tell("change_members", text, {});
          // Who does not rule says so, and nobody listens.
          const auto views = faults.world().views();
          for (std::uint32_t node = 0; node < views.size(); ++node)
            if (views[node].up) faults.world().order(node, verb);
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the order", .looks = Looks::instant},
    .aftermath = no_aftermath,
    .draw = nullptr};

constinit const FaultSpec Tell::spec{
    .key = "tell",
    .read = [](const Value& value, const ParseContext&) -> FaultAction {
      value.fail_at_key("write the protocol's action under its own name");
    },
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          if (fires_timer(fault.action)) {
            for (const auto node : who[0])
              fire_named_timer(std::get<Tell>(fault.action).timer, node, faults);
            return Hold{};
          }
          std::string verb = std::get<Tell>(fault.action).verb;
          const std::string to = who[1].empty() ? "" : " to " + faults.names({who[1]});
          faults.tell("tell", verb + " " + faults.names({who[0]}) + to, who[0]);
          for (const auto node : who[1]) verb += " " + std::to_string(node + 1);
          for (const auto node : who[0]) faults.world().order(node, verb);
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the order", .looks = Looks::instant},
    .aftermath = no_aftermath,
    .draw = nullptr};

}  // namespace lockstep::sim
