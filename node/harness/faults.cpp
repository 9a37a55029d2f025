#include "node/harness/faults.hpp"

#include "core/base/check.hpp"
#include "sim/world/faults/schedule.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::processes {
namespace {

constexpr Duration ask_ahead = milliseconds(25);  // of a strike, so that roles are fresh

}  // namespace

Faults::Faults(const sim::Scenario& scenario, Clock& clock, Protocol& protocol, Cluster& cluster,
               sim::Channels& channels, sim::Recovery& recovery)
    : scenario_(scenario),
      clock_(clock),
      protocol_(protocol),
      cluster_(cluster),
      channels_(channels),
      recovery_(recovery),
      listener_(
          [this](sim::TraceLine&& line) { tell(std::get<sim::TracedFault>(std::move(line))); }),
      injector_(scenario, {scenario.nodes, scenario.workload.clients}, *this, channels.links(),
                channels.bursts(), listener_) {}

void Faults::begin() {
  Random layout(mix_seed(scenario_.seed, static_cast<std::uint64_t>(sim::Purpose::faults)));
  for (const sim::Strike& strike : sim::lay_out(scenario_, layout))
    at(strike.at - ask_ahead, [this] { cluster_.ask(); });
  injector_.begin();
}

void Faults::at(Instant when, std::function<void()> what) {
  clock_.at(when, [this, what = std::move(what)] {
    if (!over_) what();
  });
}

std::vector<sim::NodeView> Faults::views() const {
  std::vector<sim::NodeView> views(cluster_.size());
  for (std::uint32_t n = 0; n < cluster_.size(); ++n) {
    const NodeStatus& status = cluster_[n].status();
    if (cluster_[n].is_up()) views[n] = {true, status.role, status.term};
  }
  return views;
}

bool Faults::crash(std::uint32_t node, bool) {
  cluster_.crash(node);
  return false;
}

void Faults::restart(std::uint32_t node) {
  cluster_.launch(node);
  injector_.started(node);
}

void Faults::pause(std::uint32_t node) { cluster_[node].pause(); }

void Faults::resume(std::uint32_t node) {
  if (is_up(node)) cluster_.resume(node);
}

void Faults::order(std::uint32_t node, const std::string& verb) {
  if (is_up(node)) check(protocol_.order(cluster_[node], verb), "the protocol knows its verbs");
}

void Faults::measure(std::uint32_t node, const sim::Measure& found) {
  check(protocol_.measure(cluster_[node], found), "the reader refuses what nobody measures");
}

void Faults::slow_disk(std::uint32_t node, std::optional<Duration> latency) {
  cluster_.inject(node, "disk_delay_ms", latency.value_or(Duration()).milliseconds());
}

void Faults::links_changed(bool calm) {
  if (calm) channels_.calm();
  cluster_.set_links(channels_.links(), calm);
}

}  // namespace lockstep::processes
