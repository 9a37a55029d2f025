#include "node/harness/clients.hpp"

#include "core/base/check.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::processes {

Clients::Clients(const sim::Scenario& scenario, Clock& clock, sim::Recovery& recovery)
    : scenario_(scenario),
      clock_(clock),
      recovery_(recovery),
      load_(scenario, {scenario.nodes, scenario.workload.clients},
            mix_seed(scenario.seed, static_cast<std::uint64_t>(sim::Purpose::workload))) {}

void Clients::start(Protocol& protocol, const std::vector<node::Server>& servers,
                    ClientNetwork& network) {
  const sim::Workload& workload = scenario_.workload;
  for (std::size_t line = 0; line < workload.script.size(); ++line) {
    clock_.at(workload.script[line].at, [this, line] {
      if (!over_) submit(load_.scripted(line, clock_.now()));
    });
  }
  plan_arrival(Instant());
  for (std::uint32_t c = 0; c < workload.clients; ++c) {
    const std::uint64_t seed =
        mix_seed(scenario_.seed, static_cast<std::uint64_t>(sim::Purpose::client), c + 1);
    clients_.push_back(protocol.client({clock_.io(), servers, network, c + 1, seed, clock_}));
    check(clients_.back() != nullptr, "a protocol whose scenarios have clients makes them");
    for (std::uint32_t k = 0; k < load_.thoughts(); ++k) think(c, workload.start);
  }
}

// Counts from the time at which the last arrival was due, so that delays do not accumulate.
void Clients::plan_arrival(Instant after) {
  const auto next = load_.next_arrival(after);
  if (!next) return;
  clock_.at(*next, [this, due = *next] {
    if (over_) return;
    submit(load_.arrives(clock_.now()));
    plan_arrival(due);
  });
}

void Clients::think(std::uint32_t client, Instant until) {
  load_.thinks(client);
  clock_.at(until, [this, client] {
    if (!over_) submit(load_.thought(client, clock_.now()));
  });
}

void Clients::submit(const sim::Load::Asked& asked) {
  if (asked.made) recovery_.asked(clock_.now());
  if (asked.begins) begin(asked.client, *asked.begins);
}

void Clients::begin(std::uint32_t client, std::size_t index) {
  clients_[client]->start(load_.operation(index), [this, client, index](const auto& answer) {
    if (!over_) answered(client, index, answer);
  });
}

void Clients::answered(std::uint32_t client, std::size_t index, const Client::Answer& answer) {
  const Instant now = clock_.now();
  sim::HistoryOperation& operation = load_.operation(index);
  operation.returned = now;  // `answer` may read it
  answer(operation);
  const sim::Load::Next next = load_.answered(client, index, now);
  recovery_.answered(operation.invoked, operation.outcome == sim::HistoryOperation::Outcome::ok,
                     now);
  if (next.begins) begin(client, *next.begins);
  if (next.thinks_until) think(client, *next.thinks_until);
}

void Clients::end() {
  over_ = true;
  load_.end(clock_.now());
}

}  // namespace lockstep::processes
