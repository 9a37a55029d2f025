// Checks a history against a model that is weaker than linearizability, and measures how stale its
// reads are. docs/reference/consistency.md has the definitions.
//
// A session is the operations of one `client`. An operation of unknown outcome follows the earlier
// operations of its session, but the later ones need not follow it. Acknowledged operations of a
// client should not overlap: a history in which they do may be undecided. Writes by the client
// `nobody` give the registers their initial values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim::consistency {

// What each key holds, and the verbs of its operations. A JSON list may hold strings, which are
// compared with `value` by their content, and other values, which are compared as JSON.
enum class DataType : std::uint8_t {
  registers,  // get, put, delete, cas, append, and txn with `parts`
  lists,      // txn: a part appends its value, or reads a JSON list
  set,        // add and remove of `value`; get finds a JSON list
  // As `set`, but a remove affects only the adds that its node has seen. It may say in `found`,
  // as "true" or "false", whether the node held the element.
  observed_remove_set,
  counter  // add of the integer `value`; get finds an integer
};

// sequential, causal, pram, read-your-writes, monotonic-reads, monotonic-writes,
// writes-follow-reads, convergence
[[nodiscard]] const std::vector<std::string>& model_names();

struct Options {
  std::string model;  // one of model_names()
  DataType type = DataType::registers;
  std::uint64_t steps = 50'000'000;  // the limit of searches; the same on every machine
  // For convergence: all writes have ended and spread by this time, so the reads that begin then
  // or later are final. Without it, a client's last read of a key is final if it follows all
  // writes.
  std::optional<Instant> settled = std::nullopt;
  // An operation in words, which start with its label. The default is sim::describe().
  std::function<std::string(const HistoryOperation&)> describe = {};
};

struct Result {
  enum class Verdict : std::uint8_t { valid, violated, undecided };
  Verdict verdict = Verdict::valid;
  // One line. For a violation, it ends with the conflicting operations.
  std::string text = {};
  std::string reason = {};                   // the same without the operations
  std::vector<std::uint32_t> conflict = {};  // their places in the history
  // If it is undecided:
  std::string remedy = {};       // the end of `reason`, after a semicolon; empty if none is known
  bool is_out_of_steps = false;  // a higher Options::steps may help

  [[nodiscard]] std::string reason_without_remedy() const {
    return remedy.empty() ? reason : reason.substr(0, reason.size() - remedy.size() - 2);
  }
};

// Throws HistoryRefused if an operation does not fit the data type, or the model does not apply to
// it: only convergence applies to counters and to sets with removals.
[[nodiscard]] Result check_model(std::span<const HistoryOperation> history, const Options& options);

// Any sequential specification, with several objects if each key has its own. An operation is its
// place in the history, and equal numbers mean equal states.
struct Specification {
  std::uint32_t initial = 0;
  // The states that may follow; none if the operation cannot have its result in this state.
  std::function<std::vector<std::uint32_t>(std::uint32_t state, std::uint32_t operation)> apply;
  std::function<bool(std::uint32_t operation)> reads_only;
  std::function<std::string(std::uint32_t operation)> object = {};  // default: one object
  std::function<bool()> exhausted = {};  // if it returns true, the search ends as undecided
};
// Sequential consistency of a real run. Ignores the options `model` and `type`.
[[nodiscard]] Result check_sequential(std::span<const HistoryOperation> history,
                                      const Specification& specification, const Options& options);

struct Staleness {
  std::size_t reads = 0;  // that returned a result
  // For each read that misses a write which was acknowledged before the read began: the time
  // since the earliest such acknowledgement. Ascending.
  std::vector<Duration> ages = {};
  // The longest time from a key's last acknowledged write until the start of a read that still
  // differs from the key's final value. Nothing if there are no final reads, or they disagree.
  std::optional<Duration> convergence = std::nullopt;
};
// Uses the options `type` and `settled`. Throws as check_model() does.
[[nodiscard]] Staleness measure(std::span<const HistoryOperation> history, const Options& options);

}  // namespace lockstep::sim::consistency
