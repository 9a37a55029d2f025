// Gives new machines the inputs that the machines of a run received, and compares their outputs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/hosted/definition.hpp"

namespace lockstep::hosted {

// A node from one start to the next crash, or one of the protocol's own clients.
struct RecordedMachine {
  std::uint32_t number = 0;  // in the run, from 0
  NodeId node;
  std::uint64_t seed = 0;
  std::string config, folder;
  bool is_client = false;

  static constexpr std::string_view name = "recorded_machine";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("node", self.node);
    visit("seed", self.seed);
    visit("config", self.config);
    visit("folder", self.folder);
    visit("is_client", self.is_client);
  }
};

struct RecordedInput {
  enum Kind : std::uint8_t { make, step, destroy, corrupt };
  std::uint8_t kind = step;
  std::uint32_t subject = 0;  // the number of a machine; for `corrupt`, of a node
  Instant now = {};
  std::string event = {};    // in the wire format
  std::uint64_t output = 0;  // from digest_of_output

  static constexpr std::string_view name = "recorded_input";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("kind", self.kind);
    visit("subject", self.subject);
    visit("now", self.now);
    visit("event", self.event);
    visit("output", self.output);
  }
};

struct ReplayScript {
  std::vector<RecordedMachine> machines;  // in the order of their `make` inputs
  std::vector<RecordedInput> inputs;
  bool wants_variables = false;

  static constexpr std::string_view name = "replay_script";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("machines", self.machines);
    visit("inputs", self.inputs);
    visit("wants_variables", self.wants_variables);
  }
};

struct ReplayResult {
  std::uint64_t matched = 0;  // the replay ends at the first input with another output
  std::string last_output;    // of that input or of the script's last one, for a message
  // By the number of a node's machine: Machine::state_text after its last step.
  std::vector<std::pair<std::uint32_t, std::string>> states;
  std::vector<std::string> variables;  // if wanted: the shared variables that have changed

  static constexpr std::string_view name = "replay_result";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("matched", self.matched);
    visit("last_output", self.last_output);
    visit("states", self.states);
    visit("variables", self.variables);
  }
};

// Covers the effects from index `first` on, and the machine's status.
[[nodiscard]] std::uint64_t digest_of_output(const Machine& machine, const Effects& effects,
                                             std::size_t first);

// Follows one script. Its sessions have SessionOptions::is_replay set, and run no checks.
class Replay {
 public:
  Replay(const Definition& definition, SessionOptions options);

  // A machine that fails has another output. All machines are destroyed when this returns.
  [[nodiscard]] ReplayResult follow(const ReplayScript& script);
  // Those that follow() has opened.
  [[nodiscard]] std::vector<Session*> sessions() const;

 private:
  Session& session(bool of_clients);
  void make(const RecordedMachine& recorded);
  void destroy(std::uint32_t number, ReplayResult& result);
  [[nodiscard]] bool step(const RecordedInput& input, bool is_last, ReplayResult& result);

  const Definition& definition_;
  SessionOptions options_;
  std::vector<NodeId> faulty_;
  std::unique_ptr<Session> nodes_, clients_;
  std::map<std::uint32_t, std::pair<std::unique_ptr<Machine>, bool>> machines_;  // with is_client
};

// A Definition also derives from this class if the machines of its runs share a process.
class Separable {
 public:
  enum class Variables : std::uint8_t {
    none,    // the code has no variable that its machines could share
    some,    // it may have one
    unknown  // the code cannot be inspected, and each replay needs a full start of the program
  };
  // Each call follows a script in a process in which no machine of the run has taken a step.
  using Replayer = std::function<ReplayResult(const ReplayScript&)>;

  [[nodiscard]] virtual Variables variables() const = 0;
  // Call this before the run. It and its result throw std::runtime_error if they lack a process.
  [[nodiscard]] virtual Replayer replayer(const SessionOptions& options) const = 0;
  // Whether a replay's states hold only what the checks read, as one line "NAME VALUE" each.
  [[nodiscard]] virtual bool reports_checked_state() const { return false; }
  // For a message, if a replay cannot tell which variables have changed.
  [[nodiscard]] virtual std::vector<std::string> variable_names() const = 0;

 protected:
  ~Separable() = default;
};

// For machines that live in this process: replays in forks of the process as it is now.
[[nodiscard]] Separable::Replayer forking_replayer(const Definition& definition,
                                                   const SessionOptions& options);

}  // namespace lockstep::hosted
