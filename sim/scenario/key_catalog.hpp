// The keys that are declared with key.hpp, as data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {

struct ParserTables;
struct Scenario;

struct DeclaredKey {
  std::string path;  // "network.loss", "config.rogues[].node", "servers.NODE.disk"
  std::string type;  // see key::Form
  bool is_structured = false;
  std::optional<std::uint64_t> least = {}, most = {};
  std::string most_in_words = {};
  std::vector<std::string> words = {};
  Json usual = {};  // the default; null if there is none, or only `usual_in_words`
  std::string usual_in_words = {};
  std::string description = {};
  std::string example = {};
  bool lockstepd_ignores = false, generic_nodes_ignore = false;
};

// Returns the keys in the order in which they are read. Each sample has further keys for a scenario
// of the protocol with four nodes. An empty sample also stands for the examples of all keys.
[[nodiscard]] std::vector<DeclaredKey> declared_keys(const ParserTables& tables,
                                                     const std::string& protocol,
                                                     const std::vector<Json>& samples);

// The keys that the scenario sets to something other than their defaults, and that some kind of
// real node ignores.
[[nodiscard]] std::vector<DeclaredKey> keys_ignored_by_nodes(const ParserTables& tables,
                                                             const Scenario& scenario);

}  // namespace lockstep::sim
