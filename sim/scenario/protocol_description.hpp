// How a hosted protocol describes its settings, messages and checks as data. The scenario reader
// and the traitors use the description; sim/hosted/definition.hpp runs the protocol.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::byzantine {
struct Declaration;
}

namespace lockstep::sim {
class Reader;
struct ProtocolFormat;
struct Scenario;
}  // namespace lockstep::sim

namespace lockstep::hosted {

class Session;
struct Payload;
struct SessionOptions;
struct StandardChecks;
class WireLayouts;

// A setting, or a field of a message, request or state. In JSON a duration is a number of
// nanoseconds and a node is its number; scenarios write "100 ms" and "n3".
struct Field {
  enum class Kind : std::uint8_t { integer, boolean, text, duration, node, any };
  std::string name;  // in a message, a nested field is named by its path: "entries.term"
  Kind kind = Kind::any;
  std::string otherwise = {};  // the default value as JSON; empty if a value is required
  std::vector<std::string> examples = {};  // for the fuzzer, each as JSON in a scenario's notation
};

struct PayloadType {
  std::string name;
  std::vector<Field> fields = {};
};

// What the fuzzer may do to the protocol. It also sends each type of request, with generated
// arguments.
struct Fuzzing {
  // Fault actions by their scenario key. "lose", "duplicate" and "reorder" also allow the network
  // settings that do the same. Without "reorder" links are FIFO, and without "restart" a crash is
  // permanent. No list: all network faults, crashes, restarts, pauses and clock faults.
  std::optional<std::vector<std::string>> faults = {};
  Duration timescale = milliseconds(500);  // the typical duration of a fault
  Duration latency = milliseconds(5);      // the longest latency under which liveness is required
  std::optional<Duration> recovers_within = {};  // after the last fault; none: safety only
  bool needs_majority = true;                    // for liveness; otherwise one node is enough
  std::uint32_t min_nodes = 1, max_nodes = 7;

  // The protocol's assumptions, which hold in each generated run. See docs/reference/limits.md.
  std::optional<std::uint32_t> max_down = {};     // crashed nodes at one time
  std::optional<std::uint32_t> max_crashed = {};  // different nodes that crash in a run
  std::optional<Duration> recovery_time = {};     // for which a restarted node counts as down
  std::vector<std::string> never_fail = {};       // "n1", "n1..n3" or the name of a kind
  std::optional<Duration> max_pause = {};
  std::optional<double> max_drift = {};   // 0.1: a clock is at most 10 % fast or slow
  std::optional<Duration> max_jump = {};  // 0: clocks never jump
  std::optional<Duration> max_skew = {};  // the largest difference between two clocks
};

// A consistency model or an isolation level.
struct ConsistencyModel {
  std::string name;           // "causal"
  std::string rule;           // "causal consistency"
  bool has_sessions = false;  // it depends on the order of each client's operations

  [[nodiscard]] bool is_linearizable() const { return name == "linearizable"; }
  [[nodiscard]] bool is_convergence() const { return name == "convergence"; }
};

// What a protocol offers to clients. See docs/reference/services.md.
struct Service {
  enum class Kind : std::uint8_t { single_register, key_value, custom };
  static constexpr const char* register_key = "k1";  // the first key of a generated workload

  Kind kind = Kind::key_value;
  std::vector<PayloadType> operations = {};
  std::vector<std::string> reads = {};  // the operations that never change the state
  bool deduplicates = false;            // each pair of `client` and `serial` takes effect once

  // The sequential model of a custom service. A state is JSON. `apply` updates it and returns the
  // reply, or throws MachineFailed.
  std::string initial_state = {};
  std::function<Payload(std::string& state, const Payload& operation)> apply = {};
  bool per_key = false;  // each value of the field `key` has its own instance of the model

  // If set, the machines of this session replace the standard client.
  std::function<std::unique_ptr<Session>(const SessionOptions&)> open_clients = {};
  std::vector<std::string> client_requests = {};  // what those machines send; empty: any request
  bool is_optional = false;  // the protocol is complete without clients, and a run needs none
  bool pipelines = false;    // the fuzzer also gives a client several operations at once

  // A custom service whose operations and model Lockstep supplies.
  enum class Object : std::uint8_t {
    none,
    set,
    observed_remove_set,
    counter,
    register_transactions,
    list_transactions
  };
  Object object = Object::none;
  std::string consistency = {};  // by default "linearizable", or "strict-serializable"
  bool sessions = false;  // a client returns the latest reply's `session` with its next operation
  bool sticky = false;    // each client stays at one node, even if that node fails
  // All that a run can check, the declared one first. complete_service() fills this in.
  std::vector<ConsistencyModel> models = {{"linearizable", "linearizability"}};

  [[nodiscard]] bool has_transactions() const { return object >= Object::register_transactions; }
  [[nodiscard]] const PayloadType* find(std::string_view name) const {
    for (const PayloadType& operation : operations) {
      if (operation.name == name) return &operation;
    }
    return nullptr;
  }
  [[nodiscard]] bool is_read(std::string_view name) const {
    return std::find(reads.begin(), reads.end(), name) != reads.end();
  }
  [[nodiscard]] bool sent_by_clients(std::string_view request) const {
    if (!open_clients) return find(request) != nullptr;
    return client_requests.empty() || std::find(client_requests.begin(), client_requests.end(),
                                                request) != client_requests.end();
  }
};

// See docs/reference/libraries.md. Each delay is random, up to this bound.
struct ConnectionSettings {
  Duration detect_within = milliseconds(20);  // until an end learns of a reset
  Duration reopen_within = milliseconds(20);  // from when both ends know and reach each other
};

// One of a protocol's kinds of machine. See docs/reference/kinds.md.
struct MachineKind {
  std::string name;
  std::uint32_t nodes = 1;                     // unless the scenario says otherwise
  std::uint32_t min_nodes = 0, max_nodes = 0;  // for the fuzzer; 0 stands for `nodes`
  std::vector<std::string> requests = {};      // those that it handles; empty if it has none
  bool serves = false;                         // the standard clients use this kind
  // The ready-made checks require progress of the kinds that set this, or of all if none does.
  bool checked = false;

  [[nodiscard]] std::uint32_t fewest() const { return min_nodes > 0 ? min_nodes : nodes; }
  [[nodiscard]] std::uint32_t most() const { return max_nodes > 0 ? max_nodes : nodes; }
};

struct Description {
  std::string name;
  std::vector<Field> settings = {};  // the keys of `config`
  std::vector<PayloadType> messages = {};
  std::vector<PayloadType> requests = {};  // each is an action in a scenario's `faults`
  std::vector<Field> state = {};           // for assertions; see Machine::field
  std::vector<std::string> roles = {};     // the leading role first
  std::vector<std::string> invariants = {};
  std::vector<std::string> liveness = {};  // the rules that Session::unsettled reports
  std::vector<std::string> coverage = {};  // for `expect.sometimes`
  std::vector<std::pair<std::string, std::string>> metrics = {};  // name and meaning
  bool durable = false;                                           // machines persist records
  Fuzzing fuzzing = {};
  std::shared_ptr<const byzantine::Declaration> byzantine = {};  // null if it has none
  // The ready-made checks, or null. Their rules are not among `invariants` and `liveness`.
  std::shared_ptr<const StandardChecks> checks = {};
  std::shared_ptr<const WireLayouts> wire_layouts = {};  // null if every message counts as its JSON
  bool local_delivery = false;  // a node's messages to itself bypass the network
  std::optional<Service> service = {};
  std::vector<std::string> timers = {};                // names, without arguments
  std::optional<ConnectionSettings> connections = {};  // none: messages travel one by one
  bool folders = false;                          // each node has a folder that survives a crash
  std::string library = {};                      // the name of the library that the machines wrap
  std::vector<std::string> administration = {};  // standard requests, which `requests` omits
  std::vector<std::string> warnings = {};        // probable mistakes, which every run reports
  std::vector<MachineKind> kinds = {};           // empty if all nodes run the same machine
  std::vector<std::pair<std::string, std::string>> distributions = {};  // as `metrics`
  bool has_neighbours = false;  // its machines can read the scenario's `topology`
  // These two concern only a program in a child process.
  bool reads_time = false;    // its checks read the time of the run
  bool has_monitors = false;  // some of its invariants see each step, and have a memory
  // For some of `invariants` and `liveness`: the rule's name, and one sentence that explains it.
  std::vector<std::pair<std::string, std::string>> sentences = {};
};

class Definition {
 public:
  explicit Definition(Description description) : description_(std::move(description)) {}
  virtual ~Definition() = default;

  [[nodiscard]] const Description& description() const { return description_; }
  [[nodiscard]] virtual std::unique_ptr<Session> open(const SessionOptions& options) const = 0;

  // Validates a scenario's `config` and returns it as a JSON object. By default the object has a
  // value for each of Description::settings, in that order.
  [[nodiscard]] virtual std::string read_config(sim::Reader& config, std::uint32_t nodes) const;
  // The default read_config reports this message, unless it is empty.
  [[nodiscard]] virtual std::string config_error(const std::string& /*config*/,
                                                 std::uint32_t /*nodes*/) const {
    return {};
  }

 private:
  Description description_;
};

// Null unless the protocol is hosted and declares a service.
[[nodiscard]] const Service* service_of(const sim::ProtocolFormat& format);
// The scenario's choice, or else the declared model. Null without a service.
[[nodiscard]] const ConsistencyModel* model_of(const sim::Scenario& scenario);

}  // namespace lockstep::hosted
