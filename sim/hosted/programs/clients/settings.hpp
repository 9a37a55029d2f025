// The key `config.client` of a scenario (docs/reference/program_clients.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/programs/clients/http_template.hpp"
#include "sim/hosted/programs/settings.hpp"

namespace lockstep::sim::programs {

struct ClientSettings {
  enum class Routing : std::uint8_t { failover, fixed, random };

  std::optional<Program> program;  // none: the built-in client uses `http`
  HttpTemplates http;
  Port port;                  // a name or a number; with neither, the first port of each node
  std::vector<NodeId> nodes;  // that serve clients; not empty
  Routing routing = Routing::failover;
  bool reads_each_node = true;
  bool reads_first_contents = false;
  bool transacts_on_lists = false;
  std::uint64_t appends_per_key = 16;  // on average, before transactions move on to new keys
  Ratio min_success{5, 100};
  bool is_careful = false;                     // the program is restarted only after a timeout
  std::vector<std::string> operations, rules;  // its own
  // The operations that can show a violation of an own rule. Without an entry, any operation can.
  std::map<std::string, std::vector<std::string>> exercised_by;

  // An operation of the client takes precedence over one of Lockstep with the same name.
  [[nodiscard]] bool is_own(std::string_view verb) const;
  [[nodiscard]] bool offers(const std::string& verb) const {
    return program || http.contains(verb);
  }
};

// A client program may not give these names to rules of its own.
[[nodiscard]] std::vector<std::string> rules_of_every_workload();
inline constexpr const char *duplicate_rule = "duplicate value", *convergence_rule = "convergence";

[[nodiscard]] std::set<std::string> verbs_of_workload(const Workload& workload);

// What the workload keeps under a key.
// The history has a `list` as one string, and a `set` or a `transactional_list` as a JSON list.
enum class KeyType : std::uint8_t { plain, list, set, transactional_list, queue, log };
[[nodiscard]] KeyType key_type_of(const ClientSettings& client, const Workload& workload);
[[nodiscard]] inline bool has_elements(KeyType type) {
  return type == KeyType::set || type == KeyType::transactional_list;
}
[[nodiscard]] inline bool has_messages(KeyType type) {
  return type == KeyType::queue || type == KeyType::log;
}
// The operation of the final reads.
[[nodiscard]] const char* read_verb_of(KeyType type);
// A standard write, or the operation that adds a message.
[[nodiscard]] bool is_single_write(KeyType type, std::string_view verb);

[[nodiscard]] bool is_standard_write(std::string_view verb);
[[nodiscard]] inline bool is_standard_operation(std::string_view verb) {
  return verb == "get" || is_standard_write(verb);
}

}  // namespace lockstep::sim::programs
