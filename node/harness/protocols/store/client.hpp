// StoreClient: one client that runs the jobs of the simulator's clients against real nodes, and
// keeps the journal of their calls.
#pragma once

#include <cstdint>

#include "node/harness/protocols/raft/client.hpp"
#include "sim/protocols/store/check/journal.hpp"
#include "sim/protocols/store/jobs/worker.hpp"

namespace lockstep::processes {

// Of all clients together.
struct StoreCalls {
  sim::store::Journal journal;
  bool over = false;  // the run is: nothing more is asked or heard
};

class StoreClient final : public Client {
 public:
  StoreClient(const sim::Scenario& scenario, const ClientSetting& setting, ClientSightings& seen,
              StoreCalls& calls);

  void start(const sim::HistoryOperation& operation, Answered answered) override;

 private:
  void make(RequestId job, const sim::store::Move& move, const Answered& answered);
  void call(RequestId job, const kv::Authorized& asked, const Answered& answered);

  Clock& clock_;
  StoreCalls& calls_;
  const NodeId self_;
  sim::store::Worker worker_;
  RaftClient caller_;
  std::uint64_t last_call_ = 0;
};

}  // namespace lockstep::processes
