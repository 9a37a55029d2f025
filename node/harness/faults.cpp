#include "node/harness/faults.hpp"

#include "core/base/check.hpp"
#include "sim/world/faults/schedule.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::processes {
namespace {

constexpr Duration ask_ahead = milliseconds(25);  // of a strike, so that roles are fresh

RealFault real(const sim::Partition&) { return {}; }
RealFault real(const sim::Cut&) { return {}; }
RealFault real(const sim::Isolate&) { return {}; }
RealFault real(const sim::Swizzle&) {
  return {"only whole groups of links can be cut, all at once"};
}
RealFault real(const sim::Heal&) { return {}; }
RealFault real(const sim::Clog&) {
  return {"a real connection cannot hold messages for later delivery"};
}
RealFault real(const sim::Burst&) { return {"loss and latency are fixed for the whole run"}; }
RealFault real(const sim::SlowLink&) { return {}; }
RealFault real(const sim::Throttle&) {
  return {"the bandwidth of the loopback interface cannot be limited"};
}

RealFault real(const sim::Crash& crash) {
  if (crash.torn) return {"killing a process loses no written data"};
  if (crash.again > 0) return {"a node cannot be killed during its recovery"};
  return {};
}
RealFault real(const sim::Wipe&) { return {"a node's data directory cannot be wiped"}; }
RealFault real(const sim::Restart&) { return {}; }
RealFault real(const sim::Pause&) { return {}; }
RealFault real(const sim::Resume&) { return {}; }

RealFault real(const sim::SlowDisk&) {
  return {.difference = "slow_disk: the delay is added to the latency of this machine's disk"};
}
RealFault real(const sim::DiskFault&) {
  return {"faults cannot be injected into this machine's disk"};
}
RealFault real(const sim::ClockFault&) {
  return {"faults cannot be injected into this machine's clock"};
}

RealFault real(const sim::Traitor&) { return {"a real node cannot be made Byzantine"}; }
RealFault real(const sim::Twins&) { return {"two nodes cannot share a data directory"}; }
RealFault real(const sim::Measure&) { return {}; }
RealFault real(const sim::ChangeMembers&) {
  return {"the membership of real nodes is fixed by their configuration"};
}
RealFault real(const sim::Tell&) { return {}; }

}  // namespace

RealFault real_fault(const sim::FaultAction& action) {
  return std::visit([](const auto& kind) { return real(kind); }, action);
}

Faults::Faults(const sim::Scenario& scenario, Clock& clock, Protocol& protocol, Cluster& cluster,
               sim::Links& links, ClientNetwork& network, sim::Recovery& recovery)
    : scenario_(scenario),
      clock_(clock),
      protocol_(protocol),
      cluster_(cluster),
      network_(network),
      links_(links),
      recovery_(recovery),
      bursts_({scenario.nodes, scenario.workload.clients}),
      listener_(
          [this](sim::TraceLine&& line) { tell(std::get<sim::TracedFault>(std::move(line))); }),
      injector_(scenario, {scenario.nodes, scenario.workload.clients}, *this, links, bursts_,
                listener_) {}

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
  if (calm) network_.calm();
  cluster_.set_links(links_, calm);
}

}  // namespace lockstep::processes
