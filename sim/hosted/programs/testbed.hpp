// One run of whole programs: its machines, its phases and its verdict.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "sim/hosted/programs/client_seat.hpp"
#include "sim/hosted/programs/server.hpp"
#include "sim/hosted/programs/simulation.hpp"

namespace lockstep::sim::programs {

class Testbed final : private RunLogic {
 public:
  // The options must outlive the testbed. Both functions throw ScenarioError.
  Testbed(const Scenario& scenario, const RunOptions& options);
  [[nodiscard]] Outcome run(Fabric& fabric);

 private:
  void begin(Simulator& simulator) override;
  void step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                 Effects<NodeAlphabet>& effects) override;
  void step_client(NodeId client, const Event<ClientAlphabet>& event,
                   Effects<ClientAlphabet>& effects) override;
  [[nodiscard]] std::string_view role(std::uint32_t node) const override;
  bool power_failure(std::uint32_t node, bool torn) override;
  void wipe(std::uint32_t node) override { servers_[node].wipe(); }
  void stall_disk(std::uint32_t node, bool stalls) override;
  void jump_wall_clock(std::uint32_t node, Duration by) override;
  void judge(Outcome& outcome) override;

  void supervise();
  void release_clients_if_ready();
  bool end_faults();
  void conclude();
  void amend(Outcome& outcome) const;

  const RunOptions& options_;
  const Settings settings_;
  Scenario scenario_;  // as the user wrote it
  Scenario extended_;  // with the final phase
  Hosts hosts_;
  Recorder recorder_;
  std::unique_ptr<Clients> clients_;  // null if there are none
  std::optional<Site> site_;
  std::deque<Server> servers_;
  std::deque<ClientSeat> seats_;

  const Instant limit_;  // the end of the workload and the faults
  bool are_clients_released_ = false, is_concluded_ = false;
  std::optional<Instant> calm_since_;  // from the limit on: when the faults were last ended
  Instant healthy_since_, released_at_;
  std::uint64_t ended_strikes_ = 0;
  std::size_t first_final_ = SIZE_MAX;
  CheckList client_checks_;
};

}  // namespace lockstep::sim::programs
