// Runs the simulator's workload (sim/world/load.hpp) in real time with real clients.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "node/harness/client_network.hpp"
#include "node/harness/clock.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/world/load.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::processes {

// The arguments from which a protocol creates a client.
struct ClientSetting {
  net::asio::io_context& io;
  const std::vector<node::Server>& servers;
  ClientNetwork& network;    // between the client and the nodes
  std::uint32_t number = 0;  // from 1
  std::uint64_t seed = 0;
  Clock& clock;
};

class Clients {
 public:
  // Reports each operation and each answer to `recovery`.
  Clients(const sim::Scenario& scenario, Clock& clock, sim::Recovery& recovery);

  // Call this at time 0.
  void start(Protocol& protocol, const std::vector<node::Server>& servers, ClientNetwork& network);
  // Stops the workload. Operations that were never sent count as failed.
  void end();

  [[nodiscard]] const std::vector<sim::HistoryOperation>& history() { return load_.history(); }

 private:
  void plan_arrival(Instant after);
  void think(std::uint32_t client, Instant until);
  void submit(const sim::Load::Asked& asked);
  void begin(std::uint32_t client, std::size_t index);
  void answered(std::uint32_t client, std::size_t index, const Client::Answer& answer);

  const sim::Scenario& scenario_;
  Clock& clock_;
  sim::Recovery& recovery_;
  sim::Load load_;
  std::vector<std::unique_ptr<Client>> clients_;
  bool over_ = false;
};

}  // namespace lockstep::processes
