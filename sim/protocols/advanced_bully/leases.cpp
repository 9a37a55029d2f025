#include "sim/protocols/advanced_bully/leases.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {

LeaseWatch::LeaseWatch(const Scenario& scenario) {
  const advanced_bully::Config config = advanced_bully_settings(scenario);
  if (config.mode == quorum::Mode::none || config.mode == quorum::Mode::degraded) judges_ = false;
  const Ratio margin = config.lease.drift;
  const std::int64_t each_ppm = std::int64_t{margin.numerator} * 500'000 / margin.denominator;
  for (const Fault& fault : scenario.faults) {
    if (spec_of(fault.action).corrupts == Corrupts::disk) judges_ = false;
    const auto* clock = std::get_if<ClockFault>(&fault.action);
    if (clock == nullptr) continue;
    true_clocks_ = false;
    if (clock->jump != Duration() || std::abs(clock->drift_ppm.value_or(0)) > each_ppm)
      judges_ = false;
  }
}

void LeaseWatch::holds(Instant now, NodeId node, Epoch epoch, Duration left,
                       std::vector<Violation>& found) {
  if (exempt_.contains(node)) return;
  const auto before = std::exchange(latest_, Holder{node, epoch, now + left});
  if (!before) return;
  vacancy_ = std::max(vacancy_, now - before->until);
  const bool early = true_clocks_ && now < before->until;
  if (!judges_ || before->node == node || (!early && before->epoch < epoch)) return;
  judges_ = false;
  const std::string when =
      early ? to_text(before->until - now) + " before the end" : "after the start";
  found.push_back({"leases overlap",
                   member_name(node) + " may act in epoch " + to_text(epoch) + ", " + when +
                       " of the lease of " + member_name(before->node) + " in epoch " +
                       to_text(before->epoch),
                   node, now});
}

void LeaseWatch::lacks(Instant now, NodeId node) {
  if (latest_ && latest_->node == node) latest_->until = std::min(latest_->until, now);
}

}  // namespace lockstep::sim
