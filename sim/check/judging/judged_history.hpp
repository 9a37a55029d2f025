// The history that the judge sees. Every kind of subject translates its operations into this form,
// and a run stores it for `lin`.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/consistency/consistency.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim::judging {

using consistency::DataType;

// What a run knows about an operation, although its client cannot see it.
struct OperationFacts {
  NodeId session;             // nobody: that of its client
  bool may_be_lost = false;   // a write that depends on a node which is down in the end
  bool is_unseen = false;     // an add that no remove can have seen
  bool is_unsettled = false;  // convergence leaves it out, as a final read that was repeated
};

struct JudgedHistory {
  DataType type = DataType::registers;
  // With the verbs of the type. `invoked` is when the request was sent, not when it was queued.
  std::vector<HistoryOperation> operations = {};
  std::vector<std::string> models = {};              // that the subject promises
  std::map<std::size_t, OperationFacts> facts = {};  // by position in `operations`
  bool has_own_model = false;                        // `type` does not apply
  bool is_read_only = false;                         // the subject offers no writes
  // An operation that overlaps an earlier one of its session becomes a session of its own.
  bool splits_sessions = true;

  std::optional<Instant> settled = {};  // the reads from this time on are final
  // Why the final reads cannot show convergence, and after a semicolon what to do.
  std::string final_read_gap = {};
  bool may_have_settled_late = false;  // then they cannot show a violation either
  std::string final_read_remedy = {};  // the end of `final_read_gap`; files do not store it

  void set_final_read_gap(const std::string& cause, const std::string& remedy) {
    final_read_gap = cause + "; " + remedy;
    final_read_remedy = remedy;
  }
};

// Whether the operations say everything: they are on registers that promise linearizability.
[[nodiscard]] inline bool is_plain(const JudgedHistory& history) {
  return history.type == DataType::registers && !history.has_own_model && !history.is_read_only &&
         history.facts.empty() && history.models == std::vector<std::string>{"linearizable"};
}

// While this object exists, it keeps the latest history that a run of this thread has judged.
class HistoryKeeper {
 public:
  HistoryKeeper();
  HistoryKeeper(const HistoryKeeper&) = delete;
  HistoryKeeper& operator=(const HistoryKeeper&) = delete;
  ~HistoryKeeper();

  [[nodiscard]] static bool is_waiting();
  static void offer(JudgedHistory history);
  [[nodiscard]] const std::optional<JudgedHistory>& kept() const { return kept_; }

 private:
  HistoryKeeper* outer_;
  std::optional<JudgedHistory> kept_;
};

}  // namespace lockstep::sim::judging
