// Links are cut, clogged, slowed or throttled, and healed.
#include <numeric>

#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

using Sets = std::vector<EndpointSet>;

void mend_links(FaultInjector& faults, const Hold& hold) {
  if (!faults.links().undo(hold.rule)) return;
  faults.world().disturbed();
  faults.world().links_changed(false);
  faults.tell("heal", hold.ending, {});
}

Hold cuts(FaultInjector& faults, Links::RuleId rule, std::string_view kind, std::string text,
          const EndpointSet& who = {}) {
  faults.saw("partitioned");
  faults.tell(kind, std::move(text), who);
  return {.rule = rule};
}

std::string from_to(const FaultInjector& faults, const Sets& who) {
  return "from " + faults.names({who[0]}) + " to " + faults.names({who[1]});
}

FaultAction read_partition(const Value& value, const ParseContext& context) {
  Partition partition;
  NoneTwice none_twice;
  for (const Value& group : value.items()) {
    partition.groups.push_back(read_targets(group, context));
    none_twice.add(group, partition.groups.back());
  }
  if (partition.groups.size() < 2)
    value.fail("a partition needs at least two groups; add a second one, such as [\"rest\"]");
  return partition;
}

template <class Action>
FaultAction read_one_way(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  auto [from, to] = read_ends(reader, context);
  reader.finish();
  return Action{std::move(from), std::move(to)};
}

std::vector<Target> read_isolated(const Value& value, const ParseContext& context) {
  std::vector<Target> who = read_targets(value, context);
  NoneTwice().add(value, who);
  for (const Target& target : who) {
    if (target.kind == Target::Kind::rest)
      value.fail("'rest' cannot be isolated; name the targets to isolate");
  }
  return who;
}

FaultAction read_isolate(const Value& value, const ParseContext& context) {
  if (!value.json().is_object()) return Isolate{read_isolated(value, context), Isolate::Way::both};
  Reader reader = value.object();
  Isolate isolate{read_isolated(need_who(reader), context), Isolate::Way::both};
  key::read(reader, "way", key::choice("both", "in", "out"), isolate.way,
            "The direction in which the links are cut.");
  reader.finish();
  return isolate;
}

FaultAction read_slow_link(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  auto [from, to] = read_ends(reader, context);
  const Duration by = key::get(reader, "by", key::positive_duration, "The added latency.");
  reader.finish();
  return SlowLink{std::move(from), std::move(to), by};
}

FaultAction read_throttle(const Value& value, const ParseContext& context) {
  if (!context.network->platform.empty())
    value.fail(
        "the links of a platform can be changed only by profiles in the platform file; leave this "
        "out");
  Reader reader = value.object();
  Throttle throttle{read_nodes(need_who(reader), context),
                    key::get(reader, "bandwidth", key::bandwidth, "The remaining bandwidth.")};
  reader.finish();
  return throttle;
}

// Each is isolated once in the first half of the time and healed once in the second, in orders that
// have nothing to do with each other.
Hold swizzle(const Fault& fault, FaultInjector& faults, const Sets& who) {
  const Instant now = faults.world().now();
  const Duration half = *faults.duration_of(fault) / 2;
  for (const auto endpoint : who[0]) {
    const Instant from = now + faults.random().between(Duration(0), half);
    const Instant until = now + half + faults.random().between(Duration(1), half + Duration(1));
    faults.at(from, [&faults, endpoint, until, strike = faults.strike_number()] {
      if (faults.healed_since(strike)) return;
      faults.world().disturbed();
      const EndpointSet alone{endpoint};
      const Hold hold{.rule = faults.links().isolate(alone, Isolate::Way::both),
                      .ending = "swizzle " + faults.names({alone}) + " ended"};
      faults.world().links_changed(false);
      faults.at(until, [&faults, hold] { mend_links(faults, hold); });
      cuts(faults, hold.rule, "isolate", "isolated " + faults.names({alone}), alone);
    });
  }
  return {};  // each ends on its own
}

// The nodes in two or three groups of their own, in a random order, and perhaps clients with them.
// Clients that are not named see everyone.
Json draw_split(Dice& dice, const Stage& stage) {
  std::vector<std::uint32_t> order(stage.nodes);
  std::iota(order.begin(), order.end(), 1);
  dice.shuffle(order);
  const std::size_t count = stage.nodes > 3 && dice.one_in(4) ? 3 : 2;
  Json groups = Json::array();
  for (std::size_t g = 0; g < count; ++g) groups.push_back(Json::array());
  for (std::size_t i = 0; i < order.size(); ++i) {
    const std::size_t group = i < count ? i : dice.below(static_cast<std::uint32_t>(count));
    groups[group].push_back(node_name(order[i]));
  }
  if (stage.clients > 0 && dice.one_in(2)) {
    const std::uint32_t client = dice.between(1, stage.clients);
    groups[dice.below(static_cast<std::uint32_t>(count))].push_back("c" + std::to_string(client));
  }
  return groups;
}

Json draw_partition(Dice& dice, const Stage& stage) {
  const std::uint32_t shape = dice.below(6);
  if (shape >= 4) return draw_split(dice, stage);
  Json first = Json::array(), second = Json::array();
  first.push_back(draw_role(dice, stage));
  if (shape == 0) {  // two that no longer see each other, while everybody else sees both
    second.push_back("any");
  } else {
    if (shape == 1 && stage.nodes > 3) first.push_back("any");
    if (stage.clients > 0 && dice.one_in(2)) first.push_back("c1");
    second.push_back("rest");
  }
  Json groups = Json::array();
  groups.push_back(first);
  groups.push_back(second);
  return groups;
}

Json draw_slow_link(Dice& dice, const Stage& stage) {
  Json slow = draw_ends(dice, stage);
  slow["by"] = dice.span(milliseconds(1), stage.beat * 2);
  return slow;
}

Json draw_isolate(Dice& dice, const Stage& stage) {
  const Json who = draw_node(dice, stage);
  const std::string way = dice.pick({"both", "in", "out"});
  if (way == "both") return who;
  Json isolate = Json::object();
  isolate["who"] = who;
  isolate["way"] = way;
  return isolate;
}

Json draw_throttle(Dice& dice, const Stage& stage) {
  Json throttle = Json::object();
  throttle["who"] = draw_nodes(dice, stage);
  throttle["bandwidth"] = dice.pick({"100 kbps", "1 Mbps", "10 Mbps"});
  return throttle;
}

// What is left of a cut for good: the largest group goes on, with those that are in none; "rest" is
// such a group.
void leave_partition(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  std::vector<Reach> groups;
  for (const auto& group : std::get<Partition>(action).groups)
    groups.push_back(reach_of(group, nodes));
  std::size_t core = 0;
  for (std::size_t g = 0; g < groups.size(); ++g) {
    harms.unclear = harms.unclear || groups[g].clients;
    if (groups[core].rest) continue;
    if (groups[g].rest || groups[g].size() > groups[core].size()) core = g;
  }
  for (std::size_t g = 0; g < groups.size(); ++g) {
    if (g != core) harms.lose(groups[g]);
  }
}

// The smaller side is lost.
void leave_cut(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  const Cut& cut = std::get<Cut>(action);
  const Reach a = reach_of(cut.from, nodes), b = reach_of(cut.to, nodes);
  // Of two single nodes the same one whichever way the cut goes: without it all reach all.
  const bool pair = a.nodes.size() == 1 && b.nodes.size() == 1 && a.size() == b.size();
  const bool first = b.rest || (!a.rest && (pair ? a.nodes < b.nodes : a.size() <= b.size()));
  const Reach& smaller = first ? a : b;
  harms.one_way = true;
  harms.unclear = harms.unclear || a.clients || b.clients;
  harms.lose({smaller.nodes, smaller.somebody, false, smaller.rest});
}

void leave_isolated(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  const Isolate& isolate = std::get<Isolate>(action);
  harms.one_way = harms.one_way || isolate.way != Isolate::Way::both;
  harms.lose(reach_of(isolate.who, nodes));
}

// A batch of entries; bandwidths do not add up.
Duration late_by_bandwidth(const Scenario& scenario, const Fault& fault) {
  const std::uint64_t bytes = 16 * 1024 + std::uint64_t{64} * scenario.workload.value_bytes;
  return transmission_time(bytes, std::get<Throttle>(fault.action).bandwidth);
}

constexpr Condition throttled{
    .name = "throttled",
    .undo = [](FaultInjector& faults,
               std::uint32_t node) { faults.simulation().throttle(node, 0); },
    .heals = true,
    .loses = false,
    .slows = true};

Hold start_partition(const Fault&, FaultInjector& faults, const Sets& groups) {
  const auto rule = faults.links().partition(groups);
  return cuts(faults, rule, "partition", "cut " + faults.names(groups));
}

Hold start_cut(const Fault&, FaultInjector& faults, const Sets& who) {
  const auto rule = faults.links().cut(who[0], who[1]);
  return cuts(faults, rule, "cut", "cut " + from_to(faults, who));
}

Hold start_isolation(const Fault& fault, FaultInjector& faults, const Sets& who) {
  using Way = Isolate::Way;
  const Way way = std::get<Isolate>(fault.action).way;
  const char* which = way == Way::both ? "" : way == Way::in ? " (incoming)" : " (outgoing)";
  const auto rule = faults.links().isolate(who[0], way);
  return cuts(faults, rule, "isolate", "isolated " + faults.names({who[0]}) + which, who[0]);
}

FaultAction read_swizzle(const Value& value, const ParseContext& context) {
  return Swizzle{read_isolated(value, context)};
}

constexpr FaultSpec cut_spec(std::string_view key, decltype(FaultSpec::read) read,
                             decltype(FaultSpec::strike) strike,
                             decltype(FaultAftermath::leaves) leaves,
                             decltype(FaultSpec::draw) draw, Lasts lasts = Lasts::may) {
  return {.key = key,
          .read = read,
          .lasts = lasts,
          .needs_disk = false,
          .strike = strike,
          .end = mend_links,
          .takes_nodes = false,
          .corrupts = Corrupts::nothing,
          .story = {.noun = "the cut", .looks = Looks::like_its_deeds},
          .aftermath = {.undone_by = Remedy::heal,
                        .leaves = leaves,
                        .late = never_late,
                        .survivable = always},
          .draw = draw,
          .least_nodes = 2};
}

}  // namespace

constinit const FaultSpec Partition::spec =
    cut_spec("partition", read_partition, start_partition, leave_partition, draw_partition);
constinit const FaultSpec Cut::spec =
    cut_spec("cut", read_one_way<Cut>, start_cut, leave_cut, draw_ends);
constinit const FaultSpec Isolate::spec =
    cut_spec("isolate", read_isolate, start_isolation, leave_isolated, draw_isolate);
constinit const FaultSpec Swizzle::spec =
    cut_spec("swizzle", read_swizzle, swizzle, nullptr, draw_nodes, Lasts::must);

constinit const FaultSpec Heal::spec{
    .key = "heal",
    .read = [](const Value& value, const ParseContext&) -> FaultAction {
      (void)value.choice({"all"});
      return Heal{};
    },
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const Sets&) {
          faults.heal();
          faults.tell("heal", "healed", {});
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the heal", .looks = Looks::like_its_deeds},
    .aftermath = no_aftermath,
    .draw = draw_all};

constinit const FaultSpec Clog::spec{
    .key = "clog",
    .read = read_one_way<Clog>,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const Sets& who) {
          const Hold hold{.rule = faults.links().clog(who[0], who[1])};
          faults.tell("clog", "clogged " + from_to(faults, who), {});
          return hold;
        },
    .end = mend_links,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the clog", .looks = Looks::slow},
    .aftermath = unclear_until_healed,
    .draw = draw_ends,
    .least_nodes = 2};

constinit const FaultSpec SlowLink::spec{
    .key = "slow_link",
    .read = read_slow_link,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const Sets& who) {
          const Duration by = std::get<SlowLink>(fault.action).by;
          const Hold hold{.rule = faults.links().slow(who[0], who[1], by)};
          faults.tell("slow_link", "slowed " + faults.names(who) + " by " + to_text(by), {});
          return hold;
        },
    .end = mend_links,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the slowdown", .looks = Looks::slow},
    .aftermath = {.undone_by = Remedy::heal,
                  .leaves = leaves_unclear,
                  .late =
                      [](const Scenario&, const Fault& fault) {
                        return std::get<SlowLink>(fault.action).by * strikes_of(fault);
                      },
                  .survivable = always},
    .draw = draw_slow_link,
    .least_nodes = 2};

constinit const FaultSpec Throttle::spec{
    .key = "throttle",
    .read = read_throttle,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const Sets& who) {
          const std::uint64_t bandwidth = std::get<Throttle>(fault.action).bandwidth;
          for (const auto node : who[0]) {
            faults.simulation().throttle(node, bandwidth);
            faults.put(node, throttled);
          }
          faults.saw("throttled");
          faults.tell("throttle",
                      "links of " + faults.names({who[0]}) + " have " + std::to_string(bandwidth) +
                          " bit/s",
                      who[0]);
          return Hold{.condition = &throttled, .who = who[0]};
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "the links of ", " are as before"); },
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .by_bytes = true,
    .story = {.noun = "the slowdown", .looks = Looks::slow},
    .aftermath = {.undone_by = Remedy::heal,
                  .leaves = leaves_unclear,
                  .late = late_by_bandwidth,
                  .survivable = always},
    .draw = draw_throttle};

}  // namespace lockstep::sim
