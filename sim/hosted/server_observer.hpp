// Lets a command look at the machines of unmodified servers during a run and after it. Nothing that
// an observer is shown changes the run.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/hosted/step_observer.hpp"
#include "sim/hosted/supervisor/inspection.hpp"

namespace lockstep::hosted {

struct ServerMachine {
  NodeId node;
  std::string folder;  // the real path of /node; beside it are the node's own /tmp and the like
  std::vector<sim::supervisor::StoppedProcess> processes = {};
};

// For sim::RunOptions::observers. Instants are those of the trace.
class ServerObserver : public StepObserver {
 public:
  // If this returns true, the run passes on its logs and calls abandon_run(), which must throw.
  [[nodiscard]] virtual bool is_interrupted() const { return false; }
  virtual void abandon_run() {}

  // While the servers start for the first time, and when the run is interrupted then. `awaited`
  // has a sentence for each thing that is missing.
  [[nodiscard]] virtual bool wants_news_of_start(Duration /*simulated*/) const { return false; }
  virtual void still_starting(Duration /*simulated*/, const std::vector<std::string>& /*awaited*/) {
  }

  // Is asked before anything happens to a machine after the start-up, and at the end of the run.
  [[nodiscard]] virtual bool wants_machines(Instant /*now*/, std::uint64_t /*steps_so_far*/,
                                            bool /*is_end*/) const {
    return false;
  }
  virtual void look_at(const std::vector<ServerMachine>& /*machines*/) {}
  // `machine` has only the process that has crashed.
  virtual void crashed(Instant /*now*/, const ServerMachine& /*machine*/) {}

  // After the run, also after one that throws. The files exist as long as a copy of `owner` does.
  virtual void take_files(const ServerMachine& /*machine*/,
                          const std::shared_ptr<void>& /*owner*/) {}

  void stepped(Instant /*now*/, NodeId /*node*/, const Machine& /*machine*/, const Event& /*event*/,
               const Effects& /*effects*/) final {}

 protected:
  ~ServerObserver() = default;
};

}  // namespace lockstep::hosted
