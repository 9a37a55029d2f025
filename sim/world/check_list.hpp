// The checks that a protocol and its scenario declare, each either judged, or not judged with the
// reason and the remedy. A sweep or a campaign adds up the lists of its runs.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace lockstep::sim {

class CheckList {
 public:
  // Why a check was not judged, where a decision depends on it.
  enum class Gap : std::uint8_t {
    other,
    no_liveness_promise,
    undecided,  // the checker gave up
    // From here on, each gap leaves a run further from its check.
    unanswered_writes,  // some were tried, and none succeeded
    unanswered_reads,
    no_write,
    no_read,
    no_success
  };
  struct Entry {
    std::uint64_t judged = 0, not_judged = 0;  // runs
    std::string reason = {}, remedy = {};      // of a run that did not judge the check
    bool waived = false;  // the scenario switches the check off; `reason` names the key
    Gap gap = Gap::other;
    bool has_other_reasons = false;  // some of the runs that did not judge it
  };

  // For one run. Each call replaces what the list says about that check.
  void judged(const std::string& name);
  // The reason is a clause, such as "no read succeeded". The remedy is an imperative.
  void skipped(const std::string& name, std::string reason, std::string remedy,
               Gap gap = Gap::other);
  void waived(const std::string& name, std::string key);
  void remove(const std::string& name) { entries_.erase(name); }

  // The result does not depend on the order of the runs.
  CheckList& operator+=(const CheckList& more);
  void add(const std::string& name, const Entry& added);

  [[nodiscard]] const std::map<std::string, Entry>& entries() const { return entries_; }
  [[nodiscard]] bool is_judged(const std::string& name) const;

  // One line for each reason why checks were not judged. A check that some runs judged is included
  // only with `partly`.
  [[nodiscard]] std::vector<std::string> warnings(bool partly = true) const;
  // The line of warnings() that names this check, or nothing.
  [[nodiscard]] std::string warning_about(const std::string& name) const;
  // "checked: agreement, validity\n", or nothing.
  [[nodiscard]] std::string judged_line() const;
  // That line and the warnings.
  [[nodiscard]] std::string text(bool partly = true) const;
  // Why strict mode does not accept a pass; empty if it does. It requires every listed check, and
  // at least one besides those that Lockstep adds by itself.
  [[nodiscard]] std::string strict_objection() const;
  // Only the first of these requirements, for a command that has judged something else.
  [[nodiscard]] std::string unjudged_objection() const;

  [[nodiscard]] nlohmann::ordered_json json() const;
  [[nodiscard]] static CheckList from_json(const nlohmann::ordered_json& json);

 private:
  std::map<std::string, Entry> entries_;
};

// "no read succeeded, so linearizability was not checked; add a workload with reads".
[[nodiscard]] std::string not_checked_text(const std::vector<std::string>& names,
                                           const std::string& reason, const std::string& remedy);

}  // namespace lockstep::sim
