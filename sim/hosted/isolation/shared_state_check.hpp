// Tests that the machines of a run are as separate as real nodes are.
//
// Simulated machines share a process, and with it the global variables of the protocol. This check
// records what each machine receives. After the run, it gives each machine the same inputs again in
// a process of its own, and the machine must produce the same outputs there. A cache or a counter
// that changes no output therefore passes. See docs/reference/shared_state.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/hosted/isolation/replay.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

inline constexpr const char* shared_state_rule = "shared state";

// Lets the scenarios of a protocol whose Definition is Separable name the rule.
void add_shared_state_rule(sim::ProtocolFormat& format);

class SharedStateCheck {
 public:
  // Records one machine until it is destroyed. It must not outlive the check.
  class Recorder {
   public:
    Recorder(SharedStateCheck& check, std::uint32_t machine) : check_(check), machine_(machine) {}
    ~Recorder() { check_.add({RecordedInput::destroy, machine_}); }
    Recorder(const Recorder&) = delete;
    Recorder& operator=(const Recorder&) = delete;

    // The step has appended the effects from index `first` on.
    void stepped(Instant now, const Event& event, const Machine& machine, const Effects& effects,
                 std::size_t first);

   private:
    SharedStateCheck& check_;
    std::uint32_t machine_;
  };

  // Call this before a session is opened. Sets `options.is_recorded` if the run will be tested.
  void begin(const Definition& definition, SessionOptions& options, const sim::RunOptions& run);

  // Null unless the run will be tested.
  [[nodiscard]] std::unique_ptr<Recorder> record(const MachineOptions& options, bool is_client);
  // Returns a machine that behaves as the given client does.
  [[nodiscard]] std::unique_ptr<Machine> record_client(const MachineOptions& options,
                                                       std::unique_ptr<Machine> client);
  void corrupted(NodeId node) { add({RecordedInput::corrupt, node.value()}); }

  // Call this at the end of the run, whose time is `now`.
  [[nodiscard]] std::optional<sim::Violation> judge(Instant now);
  // Enters the check in the outcome's list, unless the protocol has nothing that it could share.
  void amend(sim::Outcome& outcome) const;

 private:
  void add(RecordedInput input);
  void skip(std::string reason, std::string remedy);

  const Separable* separable_ = nullptr;
  Separable::Replayer replayer_;  // empty unless the run is being recorded
  ReplayScript recording_;
  std::uint64_t bytes_ = 0, steps_ = 0;
  bool is_judged_ = false;
  bool is_name_taken_ = false;   // by a check of the protocol
  std::string reason_, remedy_;  // why the check was skipped
  sim::Remarks remarks_;
};

}  // namespace lockstep::hosted
