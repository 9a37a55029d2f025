// The fabric moves time and carries bytes; the world decides everything else. Two implementations,
// one interface: the loop (a plain loop over the agenda) and SimGrid (platform and clock). On both,
// messages share links through link_queues.hpp. Only a network without queues starts flows here.
//
// Int64 nanoseconds are the truth in both. The agenda is the world's; the fabric adds to it only
// when a flow ends.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/world/fabric/agenda.hpp"

namespace lockstep::sim {

struct Scenario;

// What a message meets between two endpoints when it is alone on the way.
struct Route {
  Duration latency;             // one way
  std::uint64_t bandwidth = 0;  // bits per second; 0: unlimited
};

// The bandwidth of a platform's link while a profile has lowered it to 0, which means unlimited
// here.
inline constexpr std::uint64_t outage_bandwidth = 1;
// How often a waiting message looks whether such a link is back.
inline constexpr Duration outage_poll_interval = milliseconds(1);

// A link of a platform file. Each direction of a split-duplex link is a link of its own.
struct PlatformLink {
  std::string name;
  std::uint64_t bandwidth = 0;  // bits per second; 0: unlimited
  bool shared = true;           // otherwise each pair of endpoints gets the whole bandwidth
};

// Calls a function at an instant of the run.
using Scheduler = std::function<void(Instant, std::function<void()>)>;

// A message that waited for a link when its sender crashed.
struct UnsentMessage {
  std::uint32_t to;
  Slot slot;
};

// The time `bytes` need at `bandwidth` bits a second, rounded up to a nanosecond; 0 where bandwidth
// is unlimited.
[[nodiscard]] Duration transmission_time(std::uint64_t bytes, std::uint64_t bandwidth);

// The endpoints of a scenario in one numbering: nodes 0..nodes-1, then clients.
struct Endpoints {
  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
  [[nodiscard]] std::uint32_t size() const { return nodes + clients; }
  [[nodiscard]] std::uint32_t index(NodeId id) const {
    return is_client(id) ? nodes + (id.value() - client_base - 1) : id.value() - 1;
  }
  [[nodiscard]] NodeId id(std::uint32_t index) const {
    return index < nodes ? NodeId(index + 1) : NodeId(client_base + 1 + (index - nodes));
  }
};

// The host of a platform file on which an endpoint runs.
struct PlatformHost {
  std::uint32_t first_endpoint = 0;  // for which this host was returned; identifies the host
  std::uint32_t cores = 1;
  double flops = 0;  // of each core, at present
};

// What the fabric calls: the next due instant, and "that instant has come".
class Stepper {
 public:
  virtual ~Stepper() = default;
  [[nodiscard]] virtual bool finished() const = 0;
  virtual Agenda& agenda() = 0;
  virtual void perform() = 0;  // takes the first of the agenda and does it
  // An override saves the virtual calls of each step.
  virtual void perform_all() {
    while (!finished() && !agenda().empty()) perform();
  }
  // finished() looks only at the agenda. A flow that arrives by this instant gives the stepper more
  // to do. None: the run has been stopped.
  [[nodiscard]] virtual std::optional<Instant> awaits_flows_until() const { return std::nullopt; }
};

class Fabric {
 public:
  virtual ~Fabric() = default;
  // The route from one endpoint to another one, by index; the same answer every time but for what
  // throttles take of its bandwidth.
  [[nodiscard]] virtual Route route(std::uint32_t from, std::uint32_t to) = 0;
  // Adds `slot` to the running agenda, due `late` after a flow of `bytes` from `from`, starting at
  // `now`, has arrived at `to`.
  virtual void start_flow(Instant now, std::uint32_t from, std::uint32_t to, std::uint64_t bytes,
                          Duration late, Slot slot) = 0;
  // Gives the endpoint's own link, in and out, this bandwidth at most, in bits a second; 0: its own
  // again. Not on a platform file.
  virtual void throttle(std::uint32_t endpoint, std::uint64_t bandwidth) = 0;
  // Performs what is due, in order, until the stepper has finished. Once per fabric. A flow that is
  // unfinished then is left on the agenda, at the earliest instant at which it could still arrive.
  virtual void run(Stepper& stepper) = 0;
  // Whether run() returned on purpose before the stepper had finished.
  [[nodiscard]] virtual bool ended_early() const { return false; }
  // The links of a route on a platform file, in order. They live as long as the fabric, and route()
  // brings their bandwidths up to date.
  [[nodiscard]] virtual std::vector<const PlatformLink*> links_between(std::uint32_t /*from*/,
                                                                       std::uint32_t /*to*/) {
    return {};
  }
  // Nothing unless the scenario names a platform file.
  [[nodiscard]] virtual std::optional<PlatformHost> host_of(std::uint32_t /*endpoint*/) {
    return std::nullopt;
  }
};

// Latencies only: flows take latency plus bytes over bandwidth and do not disturb one another.
[[nodiscard]] std::unique_ptr<Fabric> make_loop_fabric(const Scenario& scenario);
// One per process: SimGrid's engine is a singleton. Throws ScenarioError where the platform file
// does not serve.
[[nodiscard]] std::unique_ptr<Fabric> make_simgrid_fabric(const Scenario& scenario);

}  // namespace lockstep::sim
