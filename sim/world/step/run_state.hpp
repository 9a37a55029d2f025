// The part of a run that does not depend on the protocol's types, and is therefore compiled once.
// Nodes and endpoints are counted from 0.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/digest.hpp"
#include "core/base/random.hpp"
#include "sim/world/byzantine/engine.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/connections.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/disk_meters.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/load.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/purpose.hpp"
#include "sim/world/recovery.hpp"
#include "sim/world/run_check.hpp"
#include "sim/world/utilisation.hpp"
#include "sim/world/vacancies.hpp"

namespace lockstep::sim {

struct RunState {
  // All arguments must outlive the run.
  RunState(const Scenario& run_scenario, Fabric& run_fabric, const RunOptions& run_options,
           bool has_clients, FaultableSimulation& fault_target, const FieldOf& field);
  ~RunState();

  [[nodiscard]] NodeId id(std::uint32_t endpoint) const { return endpoints.id(endpoint); }
  [[nodiscard]] std::uint64_t seed_for(Purpose purpose, auto... more) const {
    return mix_seed(scenario.seed, static_cast<std::uint64_t>(purpose), more...);
  }
  // Whether the run was stopped, or has met `until.recovered_for`.
  [[nodiscard, gnu::always_inline]] bool ends_early() const {
    const auto& wait = scenario.until.recovered_for;
    return stopped ||
           (wait && recovery.recovered && !recovery.outage_since && faults.none_ahead() &&
            now - *recovery.recovered >= *wait && !awaits_operations());
  }
  // Whether a user's service has served one kind of operation, but still owes another.
  [[nodiscard, gnu::cold]] bool awaits_operations() const;

  // The upper bits of a request's ID are the client.
  static constexpr std::uint32_t no_client = 0xFFFFFF;
  static RequestId request_id(std::uint32_t client, std::uint64_t number) {
    return RequestId((std::uint64_t{client} << 40) | number);
  }
  static std::uint32_t client_of(RequestId request) {
    return static_cast<std::uint32_t>(request.value() >> 40);
  }
  static std::uint64_t number_of(RequestId request) { return request.value() << 24 >> 24; }
  RequestId request_from(std::uint32_t client) { return request_id(client, ++last_request); }

  [[gnu::cold]] void report(Violation violation);
  // Reports and removes the checker's violations, and then those of the scenario's assertions.
  void collect(std::vector<Violation>& found);
  // Ends the run with a violation of "internal check".
  [[gnu::cold]] void abort(std::uint32_t endpoint, std::string reason);
  // The same after an assertion has failed in a step.
  [[gnu::cold]] void abort_step(std::uint32_t endpoint, const char* cause,
                                const std::string& event);
  void lose(std::uint32_t endpoint, std::uint64_t message, Channels::LossReason reason);
  [[gnu::cold]] void refuse_start(std::uint32_t node, const std::string& flaw);

  void begin_trace(std::uint32_t endpoint, std::uint64_t message);
  // Marks the traced messages from `first` on as changed by a traitor.
  void trace_alteration(std::size_t first, const std::string& original, std::string altered,
                        NodeId sender);
  void end_trace();

  // The checker adds its coverage conditions and metrics between these two calls.
  void begin_outcome(Outcome& outcome, bool checks_linearizability);
  void finish_outcome(Outcome& outcome);

  const Scenario& scenario;
  const RunOptions& options;
  Fabric& fabric;
  const Endpoints endpoints;
  Instant now, end;
  bool stopped = false;
  bool changed = false;  // in this instant, in a way that can affect agreement
  Agenda agenda;
  Meters meters{measured_window(scenario)};
  DiskMeters disk_meters{scenario, meters};
  Channels channels{scenario, fabric, agenda, seed_for(Purpose::post)};
  Random disk_fault_random{seed_for(Purpose::disk_faults)};
  FaultInjector faults;
  Load load{scenario, endpoints, seed_for(Purpose::workload)};

  std::uint64_t last_request = 0, last_message = 0;
  std::uint64_t last_obsolete_message = 0;  // sent before the cluster was restored
  std::uint64_t steps = 0, client_steps = 0;
  std::uint64_t requests = 0;  // sent by clients, including retries
  Digest digest;
  TracedStep traced;  // the current step, if there is a listener

  std::vector<Violation> violations;
  std::set<std::string> witnesses;
  std::array<bool, 5> treasons{};  // see Adversary::Done
  Recovery recovery;
  RunCheck claims;
  // Most scenarios need none of these, and skip their cost.
  const bool observed =
      claims.follows_steps() || !faults.triggers().none() || scenario.ties != Ties::planned;
  Vacancies vacancies{endpoints.nodes};
  std::unique_ptr<byzantine::Engine> engine;  // null unless the protocol is Byzantine
  QuietChecks quiet_checks;
  bool nodes_missing = false;     // at the end, some node is down or paused
  mutable Instant awaited_until;  // awaits_operations() looks at the history again from then on
  std::unique_ptr<Connections> connections;  // on top of `channels`; null if the nodes use none
  ServiceTimeline timeline;
  bool service_is_outdated = true;  // by a fault, a start or a change of leader
  bool lacks_quorum = false;        // at the end, if the protocol says so
};

// Lets a fabric drive the agenda of a run.
class RunStepper : public Stepper {
 public:
  explicit RunStepper(RunState& run) : run_(run) {}
  [[nodiscard, gnu::always_inline]] bool finished() const final {
    return run_.ends_early() || run_.agenda.empty() || run_.agenda.next().at > run_.end;
  }
  [[nodiscard]] std::optional<Instant> awaits_flows_until() const final {
    return run_.ends_early() ? std::nullopt : std::optional(run_.end);
  }
  Agenda& agenda() final { return run_.agenda; }

 private:
  RunState& run_;
};

}  // namespace lockstep::sim
