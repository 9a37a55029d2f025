// Replays the journals of several nodes in causal order. Every step must give its recorded digest,
// and the protocol's checker sees the steps as it does in a simulation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/digest.hpp"
#include "sim/real/journal/reader.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

struct ReplayOptions {
  // The trace holds this many steps up to the focus, and all that change a role or a term.
  std::uint64_t trace_steps = 20'000;
  // The focus. Without these it is the first problem, or else the last step.
  std::optional<Instant> until_time = {};
  std::optional<std::uint64_t> until_step = {};
};

struct ReplayedNode {
  NodeId node;
  std::uint64_t verified = 0;    // steps whose digests were compared
  std::uint64_t unverified = 0;  // steps before which the state is unknown
  Digest recorded, replayed;     // of the verified steps
};

struct ReplayResult {
  Outcome outcome;
  std::vector<ReplayedNode> nodes;  // in the order of the journals
  std::uint64_t recorded_digest = 0;
  std::int64_t origin_ns = 0;  // the Unix time of instant 0
  std::vector<TraceLine> trace;
  std::uint64_t focus_step = 0;

  [[nodiscard]] bool same() const { return outcome.digest == recorded_digest; }
};

// Returns the scenario that the nodes ran. The files that it names are looked for beside `file`, or
// where they were at the time. Throws ScenarioError unless the journals belong together.
[[nodiscard]] Scenario scenario_of_journals(const std::vector<NodeJournal>& journals,
                                            const std::optional<std::string>& file = {});

// Throws ScenarioError for a journal that does not fit the protocol.
[[nodiscard]] ReplayResult replay_journals(const Scenario& scenario,
                                           const std::vector<NodeJournal>& journals,
                                           const ReplayOptions& options = {});

}  // namespace lockstep::sim
