// The fault that slows a node's processor.
#include <fmt/format.h>

#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/world/faults/injector.hpp"

namespace lockstep::sim {
namespace {

constexpr Condition slow_processor{.name = "slow processor",
                                   .undo =
                                       [](FaultInjector& faults, std::uint32_t n) {
                                         faults.simulation().slow_processor(n, Ratio{1, 1});
                                       },
                                   .heals = true,
                                   .loses = false,
                                   .slows = true};

FaultAction read_slow_processor(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  const Value speed = key::need(reader, "speed", key::ratio,
                                "The fraction of the usual speed. Must be above zero.");
  SlowProcessor slow{read_nodes(need_who(reader), context), speed.ratio()};
  if (slow.speed.never()) speed.fail("must be above zero; use the fault 'pause' to stop a node");
  reader.finish();
  return slow;
}

Hold slow_down(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  const Ratio speed = std::get<SlowProcessor>(fault.action).speed;
  for (const auto node : who[0]) {
    faults.simulation().slow_processor(node, speed);
    faults.put(node, slow_processor);
  }
  faults.tell("slow_processor",
              fmt::format("processor of {} runs at {:.3g} % of its speed", faults.names({who[0]}),
                          100.0 * speed.numerator / speed.denominator),
              who[0]);
  return {.condition = &slow_processor, .who = who[0]};
}

}  // namespace

constinit const FaultSpec SlowProcessor::spec{
    .key = "slow_processor",
    .read = read_slow_processor,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike = slow_down,
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "processor of ", " is as before"); },
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the slowdown", .looks = Looks::slow},
    .aftermath = unclear_until_healed,
    .draw = nullptr};

}  // namespace lockstep::sim
