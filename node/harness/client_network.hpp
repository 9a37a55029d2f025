// Applies the simulator's network model (sim/world/channels.hpp) to the messages between clients
// and lockstepd processes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "node/harness/clock.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/channels.hpp"

namespace lockstep::processes {

class ClientNetwork {
 public:
  ClientNetwork(const sim::Scenario& scenario, Clock& clock);

  // Calls `arrive` for each copy of the message that arrives. Endpoints are counted from 0.
  void carry(std::uint32_t from, std::uint32_t to, std::function<void()> arrive);
  // Includes the state of the links between nodes.
  [[nodiscard]] sim::Channels& channels() { return channels_; }

 private:
  Clock& clock_;
  const std::unique_ptr<sim::Fabric> routes_;
  sim::Agenda unused_agenda_;
  sim::Channels channels_;
};

}  // namespace lockstep::processes
