// What the scenario reader knows of a protocol: which config and setup it takes, and the words that
// may stand in its faults, workload and claims.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/scenario/figures.hpp"
#include "sim/scenario/message_format.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::byzantine {
struct Declaration;
}
namespace lockstep::hosted {
class Definition;
}

namespace lockstep::sim {

struct Scenario;

// Of a node's state, for claims. "term" and "commit" are those of its RoleView; the others come
// from P::field(machine, name), as "7", "n1 n2" or "none"; a table is asked for "name.key".
struct StateField {
  enum class Kind : std::uint8_t { number, nodes, text, table };
  std::string name;
  Kind kind = Kind::number;
};

struct ProtocolFormat {
  std::string name;
  // Read the object, refuse what is wrong in it and call finish(). What they read is read again,
  // for use, by the protocol itself.
  void (*read_config)(Reader& config, std::uint32_t nodes) = nullptr;
  void (*read_setup)(Reader& setup, std::uint32_t nodes) = nullptr;
  // What config and setup say wrong only together; none: nothing.
  void (*judge_parts)(const Value& config, const Value& setup, std::uint32_t nodes) = nullptr;
  bool has_clients = false;
  bool has_records = false;             // something of it is durable
  bool measures = false;                // vitals make a difference to it
  bool changes_members = false;         // while it runs
  // Where a node that lost its disk comes back as another member, and does no harm; none: nowhere.
  bool (*outlives_disks)(const Scenario&) = nullptr;
  std::vector<std::string> roles;       // targets: "leader"
  std::vector<std::string> verbs;       // fault actions: "campaign"
  std::vector<MessageFormat> messages;  // what nodes say to one another; messages_of() makes them
  std::vector<std::string> operations;  // workload mix and script: "put"
  std::vector<std::string> witnesses;   // expect.sometimes
  std::vector<std::string> rules = {};  // expect.violates
  std::vector<std::string> other_roles = {};  // that nodes can have, besides the targets
  std::string verb_with_to = {};  // may name a second node, and then is told as "verb 3"
  std::vector<std::string> server_keys = {};  // of config, in which nodes may differ
  std::vector<StateField> state = {};         // besides the role
  FigureSpecs figures = {};                   // what its watch adds, in that order
  std::vector<std::string> liveness_rules = {};  // of `rules`: checked after `recovers_within`
  // If set, a verb takes arguments: {"who": "n1", "value": 42}. Takes them from the reader and
  // returns them as text, which the protocol receives after the verb and a space.
  std::function<std::string(const std::string& verb, Reader& arguments, std::uint32_t nodes)>
      read_arguments = {};
  // Set for a hosted protocol (sim/hosted/definition.hpp), which then reads the config.
  std::shared_ptr<const hosted::Definition> definition = {};
  // If the machines run in a child process: the program's absolute path, and the files that it
  // imports, relative to its folder.
  std::string program = {};
  std::vector<std::string> imports = {};
  // Set by byzantine::attach (sim/world/byzantine/declaration.hpp).
  std::shared_ptr<const byzantine::Declaration> byzantine = {};
  // Describes `rules`, or some of them. add_rules() fills both, and `liveness_rules`.
  RuleTable rule_table = {};
  // If there are any, the nodes themselves search for files (file_workload.hpp), by default with
  // the first of these strategies.
  std::vector<std::string> search_strategies = {};
};

// By that word or by one of its own (`plays`).
[[nodiscard]] bool has_role(const ProtocolFormat& format, std::string_view role);

// The witnesses of a protocol, with those of the world that a protocol of its kind can meet.
[[nodiscard]] std::vector<std::string> with_those_of_the_world(std::vector<std::string> own,
                                                               bool has_records);

}  // namespace lockstep::sim
