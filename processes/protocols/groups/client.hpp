// GroupsClient: one client that asks the scenario's coordinators, and makes of each `transact` what
// the simulator's does.
#pragma once

#include "processes/protocols/store/client.hpp"

namespace lockstep::processes {

class GroupsClient final : public Client {
 public:
  GroupsClient(const sim::Scenario& scenario, const ClientSetting& setting, ClientSightings& seen,
               StoreCalls& calls)
      : clock_(setting.clock),
        calls_(calls),
        self_(client_base + setting.number),
        keys_(scenario.workload.keys),
        caller_(scenario, setting, seen) {}

  void start(const sim::HistoryOperation& operation, Answered answered) override;

 private:
  Clock& clock_;
  StoreCalls& calls_;
  const NodeId self_;
  const std::uint32_t keys_;
  RaftClient caller_;
};

}  // namespace lockstep::processes
