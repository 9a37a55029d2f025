// The `config` of a scenario that runs whole programs. docs/reference/programs.md has the keys.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim {
class Reader;
class Value;
struct Scenario;
}  // namespace lockstep::sim

namespace lockstep::sim::programs {

class Hosts;
struct ClientSettings;

inline constexpr std::uint32_t most_nodes = 200, most_clients = 200;

// Placeholders are not expanded yet.
struct CommandLine {
  std::string text;                // is split into words, unless there are `words`
  std::vector<std::string> words;  // as the scenario lists them
};

struct FileSpec {
  enum class Kind : std::uint8_t { text, copy, template_file };
  std::string name;  // in the node's folder
  Kind kind = Kind::text;
  std::string source;  // the text, or a path beside the scenario
};

// What a node or a client runs.
struct Program {
  std::vector<CommandLine> commands;  // at least one; they start together
  std::vector<CommandLine> prepare;   // run one after the other in a new folder
  std::vector<CommandLine> once;      // of n1: run one after the other when all servers are ready
  std::vector<FileSpec> files;
  std::vector<std::pair<std::string, std::string>> environment;
  std::map<std::string, CommandLine> tasks = {};  // of a node, for the fault `run`
};

// What a node runs after the fault `upgrade`.
struct Upgrade {
  Program program;
  std::vector<std::string> packages;
};

struct Port {
  std::string name;  // empty if the node has only this port
  std::uint16_t number = 0;
};

struct NodeSettings {
  enum class OnExit : std::uint8_t { judge, restart, stay_down };

  Program program;
  std::vector<Port> ports;              // clients use the first one
  std::vector<std::string> host_names;  // in lower case
  std::vector<std::string> packages;
  std::string ready;  // a part of a log line; empty: the first port is open
  std::vector<std::string> fail_on_log, allow_in_log;  // patterns
  OnExit on_exit = OnExit::judge;
  Duration start_timeout = seconds(30), cpu_limit = seconds(20);
  Ratio preemption;
  bool root = false, strict_names = false;
  bool patches_go = true;
  std::vector<Upgrade> upgrades;  // in the order in which the node takes them
};

// The time between two rounds of faults, in which the workload rests and the final reads are made.
struct Break {
  Instant from, until;
};

struct Settings {
  std::vector<NodeSettings> nodes;
  std::map<NodeId, std::string> addresses;       // of all nodes and clients
  std::shared_ptr<const ClientSettings> client;  // null if `config` has no `client`
  std::vector<std::string> packages;             // of the clients
  std::vector<std::string> files_from;
  Duration settle = seconds(2), recovery_timeout = seconds(30);
  bool has_start_up = false;  // as a phase of its own, which ends at time 0
  std::vector<Break> breaks;

  [[nodiscard]] const NodeSettings& node(NodeId id) const { return nodes[id.value() - 1]; }
  [[nodiscard]] const std::string& address_of(NodeId id) const { return addresses.at(id); }
};

[[nodiscard]] Hosts hosts_of(const Scenario& scenario, const Settings& settings);
// The keys of `config` in which nodes may differ.
[[nodiscard]] std::vector<std::string> node_keys();

// These throw ScenarioError.

// Takes the keys `command` or `commands`, `files` and `env` of a client.
[[nodiscard]] Program read_program(Reader& reader, std::uint32_t nodes);
// Checks a `config` on its own.
void check_node_config(Reader& config, std::uint32_t nodes);
// Checks what depends on the whole scenario, which was read from `top`.
void check_scenario(const Value& top, const Scenario& scenario);
[[nodiscard]] Settings settings_of(const Scenario& scenario);

}  // namespace lockstep::sim::programs
