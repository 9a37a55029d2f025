// Searches for a commit order that a consistency model allows.
//
// Reads reveal only a part of the order of each key's writes, and completing that order is
// NP-complete for most models. The search starts from the order of the replies and repairs the
// places where that order contradicts a read. It is exact unless it reaches its limit.
#pragma once

#include <cstdint>
#include <set>

#include "sim/check/isolation/dependency_graph.hpp"
#include "sim/check/isolation/versions.hpp"

namespace lockstep::sim::maelstrom {

struct CommitOrderResult {
  enum class Verdict : std::uint8_t { exists, impossible, undecided };
  Verdict verdict = Verdict::exists;
  std::set<Txn> involved;  // if impossible: some of the transactions that contradict each other
};

// The cycles that a model forbids, in a graph that has rw edges only if the model reads prefixes.
[[nodiscard]] DependencyGraph::Search forbidden_cycles(const IsolationModel& model);

// REQUIRES: the known dependencies have no forbidden cycle, and no read is fractured.
[[nodiscard]] CommitOrderResult search_commit_order(const History& history,
                                                    const Versions& versions,
                                                    const DependencyGraph& known,
                                                    const IsolationModel& model,
                                                    std::uint64_t most_steps);

}  // namespace lockstep::sim::maelstrom
