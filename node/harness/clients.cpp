#include "node/harness/clients.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::processes {
namespace {

std::uint64_t seed_for(const sim::Scenario& scenario, sim::Purpose purpose) {
  return mix_seed(scenario.seed, static_cast<std::uint64_t>(purpose));
}

}  // namespace

Clients::Clients(const sim::Scenario& scenario, Clock& clock, sim::Recovery& recovery)
    : scenario_(scenario),
      endpoints_{scenario.nodes, scenario.workload.clients},
      clock_(clock),
      recovery_(recovery),
      generator_(scenario.workload, Instant() + scenario.duration,
                 seed_for(scenario, sim::Purpose::workload)) {}

void Clients::start(Protocol& protocol, net::asio::io_context& io,
                    const std::vector<node::Server>& servers, ClientNetwork& network) {
  const sim::Workload& load = scenario_.workload;
  seats_.resize(endpoints_.clients);
  for (std::uint32_t c = 0; c < endpoints_.clients; ++c) {
    const std::uint64_t seed =
        mix_seed(scenario_.seed, static_cast<std::uint64_t>(sim::Purpose::client), c + 1);
    seats_[c].client = protocol.client({io, servers, network, c + 1, seed, clock_});
    check(seats_[c].client != nullptr, "a protocol whose scenarios have clients makes them");
  }
  for (const sim::Operation& line : load.script) {
    clock_.at(line.at, [this, &line] {
      if (!over_) ask(line.client - 1, generator_.scripted(line));
    });
  }
  if (endpoints_.clients == 0) return;
  if (load.rate) {
    plan_arrival(Instant());
  } else if (closed_loop()) {
    for (std::uint32_t c = 0; c < endpoints_.clients; ++c) {
      for (std::uint32_t k = 0; k < load.pipeline; ++k) think(c, load.start);
    }
  }
}

// A script alone is a load of no operations.
bool Clients::closed_loop() const {
  return !scenario_.workload.rate && scenario_.workload.operations != std::uint64_t{0};
}

// From the instant the last one was due, not from when it was made: lateness does not add up.
void Clients::plan_arrival(Instant after) {
  const auto next = generator_.next_arrival(after);
  if (!next) return;
  clock_.at(*next, [this, due = *next] {
    if (over_) return;
    arrive();
    plan_arrival(due);
  });
}

void Clients::arrive() {
  const std::uint32_t c = next_client_;
  next_client_ = (next_client_ + 1) % endpoints_.clients;
  make_operation(c);
}

void Clients::think(std::uint32_t client, Instant until) {
  ++seats_[client].thinking;
  clock_.at(until, [this, client] {
    if (over_) return;
    --seats_[client].thinking;
    make_operation(client);
  });
}

void Clients::make_operation(std::uint32_t client) {
  if (generator_.may_make(clock_.now())) ask(client, generator_.draw());
}

// From here on the operation waits for its answer, whether the client works on it or not yet.
void Clients::ask(std::uint32_t client, sim::HistoryOperation operation) {
  operation.client = endpoints_.id(endpoints_.nodes + client);
  operation.invoked = clock_.now();
  operation.invoked_order = ++next_place_;
  history_.push_back(std::move(operation));
  recovery_.asked(clock_.now());
  Seat& seat = seats_[client];
  if (seat.open < scenario_.workload.pipeline) return begin(client, history_.size() - 1);
  seat.backlog.push_back(history_.size() - 1);
}

void Clients::begin(std::uint32_t client, std::size_t place) {
  ++seats_[client].open;
  seats_[client].client->start(
      history_[place],
      [this, client, place](const Client::Answer& answer) { answered(client, place, answer); });
}

void Clients::answered(std::uint32_t client, std::size_t place, const Client::Answer& answer) {
  if (over_) return;
  Seat& seat = seats_[client];
  sim::HistoryOperation& operation = history_[place];
  operation.returned = clock_.now();
  operation.returned_order = ++next_place_;
  answer(operation);
  generator_.learnt(operation);
  --seat.open;
  recovery_.answered(operation.invoked, operation.outcome == sim::HistoryOperation::Outcome::ok,
                     clock_.now());
  if (!seat.backlog.empty()) {
    const std::size_t next = seat.backlog.front();
    seat.backlog.pop_front();
    begin(client, next);
  } else if (closed_loop() && seat.open + seat.thinking < scenario_.workload.pipeline) {
    think(client, clock_.now() + scenario_.workload.think);
  }
}

void Clients::end() {
  over_ = true;
  for (const Seat& seat : seats_) {
    for (const std::size_t place : seat.backlog) {
      sim::HistoryOperation& operation = history_[place];
      operation.outcome = sim::HistoryOperation::Outcome::failed;
      operation.returned = clock_.now();
      operation.returned_order = ++next_place_;
      operation.reason = "never sent";
    }
  }
}

}  // namespace lockstep::processes
