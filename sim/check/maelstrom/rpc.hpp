// A history of Maelstrom requests, and the findings of a checker.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/check/maelstrom/message.hpp"

namespace lockstep::sim::maelstrom {

// A request of a client, and what became of it.
struct Rpc {
  using Result = HistoryOperation::Outcome;
  std::uint32_t client = 0, node = 0;
  Body request;
  std::string reply;  // the body's text; empty if there was no reply
  Result result = Result::unknown;
  Instant invoked, returned;
  bool is_final = false;   // made after the recovery period
  bool met_fault = false;  // the node was down, or did not run, while the client waited
  std::string dest = node_name(node);

  [[nodiscard]] bool ok() const { return result == Result::ok; }
  [[nodiscard]] const std::string& type() const;
  [[nodiscard]] Body replied(std::string_view key) const;
  [[nodiscard]] std::string origin() const;  // "n1 at 2.5000 s"
};
// The requests of each node are in the order in which they were made.
using History = std::vector<Rpc>;

// The request and the reply are kept as JSON, in `value` and `found`.
[[nodiscard]] HistoryOperation history_operation(const Rpc& rpc, std::uint64_t id);

struct Findings {
  std::vector<Violation> violations;
  std::vector<std::string> doubts;  // reasons why a run without violations is undecided
  std::vector<std::pair<std::string, double>> metrics;
  std::vector<std::string> notes = {};     // parts of a check that were not completed
  std::vector<std::string> warnings = {};  // what is allowed, but probably not intended
  std::vector<std::size_t> involved = {};  // positions of transactions that break isolation

  // Keeps only the first violation of each rule.
  void report(std::string rule, Instant at, std::string text);
  void report(std::string rule, Instant at, std::string text, NamedOperations operations);
};

// Go encodes an empty list as null, and Maelstrom accepts that.
[[nodiscard]] inline bool is_list(const Body& value) { return value.is_array() || value.is_null(); }
[[nodiscard]] inline bool is_int64(const Body& value) {
  return value.is_number_unsigned() ? value.get<std::uint64_t>() < INT64_MAX
                                    : value.is_number_integer();
}

}  // namespace lockstep::sim::maelstrom
