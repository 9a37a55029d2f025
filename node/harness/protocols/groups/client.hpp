// GroupsClient: one client that asks the scenario's coordinators, and makes of each `transact` and
// `meet` what the simulator's does.
#pragma once

#include "node/harness/protocols/store/client.hpp"
#include "sim/protocols/groups/meetings.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::processes {

class GroupsClient final : public Client {
 public:
  GroupsClient(const sim::Scenario& scenario, const ClientSetting& setting, ClientSightings& seen,
               StoreCalls& calls)
      : clock_(setting.clock),
        calls_(calls),
        self_(client_base + setting.number),
        keys_(scenario.workload.keys),
        meetings_(keys_, sim::sharded::rooms_of(scenario), sim::sharded::teams_of(scenario)),
        caller_(scenario, setting, seen) {}

  void start(const sim::HistoryOperation& operation, Answered answered) override;

 private:
  void meet(std::uint64_t wish, const sim::sharded::Meetings::Call& call, Answered answered);

  Clock& clock_;
  StoreCalls& calls_;
  const NodeId self_;
  const std::uint32_t keys_;
  sim::sharded::Meetings meetings_;
  RaftClient caller_;
};

}  // namespace lockstep::processes
