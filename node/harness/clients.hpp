// Clients: those of a scenario and what they do, drawn from the same streams of chance as in the
// simulator, so that the same operations are wished for at the same instants.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "node/harness/client_network.hpp"
#include "node/harness/clock.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/recovery.hpp"
#include "sim/world/workload/generator.hpp"

namespace lockstep::processes {

// What a protocol makes a client of.
struct ClientSetting {
  net::asio::io_context& io;
  const std::vector<node::Server>& servers;
  ClientNetwork& network;    // between it and the nodes
  std::uint32_t number = 0;  // from 1
  std::uint64_t seed = 0;
  Clock& clock;
};

class Clients {
 public:
  // `recovery` learns of each operation and of its answer.
  Clients(const sim::Scenario& scenario, Clock& clock, sim::Recovery& recovery);

  // At time 0.
  void start(Protocol& protocol, net::asio::io_context& io,
             const std::vector<node::Server>& servers, ClientNetwork& network);
  // What was never sent has failed; nothing happens any more.
  void end();

  [[nodiscard]] const std::vector<sim::HistoryOperation>& history() const { return history_; }

 private:
  struct Seat {
    std::unique_ptr<Client> client;
    std::uint32_t open = 0;           // operations it works on
    std::uint32_t thinking = 0;       // closed loop: operations it is about to make
    std::deque<std::size_t> backlog;  // operations that wait for it, by place in the history
  };

  [[nodiscard]] bool closed_loop() const;
  void arrive();
  void plan_arrival(Instant after);
  void think(std::uint32_t client, Instant until);
  void make_operation(std::uint32_t client);
  void ask(std::uint32_t client, sim::HistoryOperation operation);
  void begin(std::uint32_t client, std::size_t place);
  void answered(std::uint32_t client, std::size_t place, const Client::Answer& answer);

  const sim::Scenario& scenario_;
  const sim::Endpoints endpoints_;
  Clock& clock_;
  sim::Recovery& recovery_;
  sim::Generator generator_;
  std::vector<Seat> seats_;
  std::vector<sim::HistoryOperation> history_;
  std::uint32_t next_client_ = 0;
  std::uint64_t next_place_ = 0;
  bool over_ = false;
};

}  // namespace lockstep::processes
