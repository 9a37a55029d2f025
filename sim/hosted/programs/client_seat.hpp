// One client on its machine.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/computer.hpp"

namespace lockstep::sim::programs {

class ClientSeat final : private ClientHost {
 public:
  ClientSeat(const Site& site, NodeId id);

  // The next step replaces the client with one of these, which outlive the seat.
  void begin_phase(Clients& clients);
  void step(const Event<ClientAlphabet>& event, Effects<ClientAlphabet>& effects);

 private:
  Transport& transport() override { return computer_.transport(); }
  void start(const Program& program) override;
  void stop() override { computer_.stop(); }
  supervisor::Step run(std::string_view input) override { return computer_.run(input); }
  [[nodiscard]] std::string telling_line() const override;

  const Site& site_;
  NodeId id_;
  Clients* next_clients_ = nullptr;
  Computer computer_;
  std::unique_ptr<Client> client_;  // from the first step on
};

}  // namespace lockstep::sim::programs
