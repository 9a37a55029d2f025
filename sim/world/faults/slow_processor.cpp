// The fault that slows a node's processor.
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

constinit const FaultSpec SlowProcessor::spec{
    .key = "slow_processor",
    .read = [](const Value& value, const ParseContext&) -> FaultAction {
      value.fail("this version has no processors to slow; remove the fault");
    },
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike = [](const Fault&, FaultInjector&, const std::vector<EndpointSet>&) { return Hold{}; },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the slowdown", .looks = Looks::slow},
    .aftermath = unclear_until_healed,
    .draw = nullptr};

}  // namespace lockstep::sim
