// The parts of a protocol that no run of a campaign exercised.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/hosted/seen_events.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim {

class NeverSeen {
 public:
  // Besides the kinds in json(), these are seen in a run with such nodes.
  static constexpr const char* several_nodes = "several_nodes";
  static constexpr const char* faulty_nodes = "faulty_nodes";

  // What a worker reports of one run.
  struct OfRun {
    std::vector<std::string> names;                 // each after its kind, as in "timers retry"
    std::map<std::string, std::uint64_t> attempts;  // by kind of operation
  };
  [[nodiscard]] static OfRun of_run(const Scenario& scenario, const Outcome& outcome,
                                    const hosted::SeenEvents& events);
  void add_run(const OfRun& run);
  // The same as JSON, for add().
  [[nodiscard]] static Json seen_in(const Scenario& scenario, const Outcome& outcome,
                                    const hosted::SeenEvents& events);
  void add(const Json& seen);
  // All that was added, in the same form.
  [[nodiscard]] Json seen() const;
  // Whether a run had anything of this kind, such as "messages".
  [[nodiscard]] bool has_seen_any(const std::string& kind) const;

  // Lists of names by kind. Only a hosted protocol has "messages", "timers" and "requests".
  [[nodiscard]] Json json(const Protocol& protocol) const;
  // One line for each of those lists that is not empty. The list of checks names the liveness
  // rules.
  [[nodiscard]] std::string text(const Protocol& protocol) const;
  // Adds each kind of operation that was tried several times and never succeeded, as not judged.
  void list_unanswered_operations(CheckList& checks) const;
  // Why the campaign cannot pass, if such a kind failed too often for the faults to be the cause.
  [[nodiscard]] std::string operation_gap() const;

 private:
  std::set<std::string> seen_;                     // "timers retry"
  std::map<std::string, std::uint64_t> attempts_;  // by kind of operation
};

// If no run judged `recovery` because a user's protocol promises none, the list then says so.
void explain_undeclared_recovery(const ProtocolFormat& format, CheckList& checks);

}  // namespace lockstep::sim
