// The ready-made checks that a protocol declares, and their state in a run or a search. They read
// only notices, so they serve every language (docs/reference/ready_made_checks.md).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/node_kinds.hpp"

namespace lockstep::sim {
struct ProtocolFormat;
}

namespace lockstep::hosted {

class NoticeMonitor;

struct StandardCheck {
  std::string name;
  std::vector<std::string> notices;        // as NoticeMonitor::notices
  std::vector<std::string> safety;         // rules
  std::string liveness;                    // a rule, or ""
  std::shared_ptr<NoticeMonitor> initial;  // never changed
  bool is_raft = false;

  // The coverage condition by which a search learns that the check has judged a notice.
  [[nodiscard]] std::string witness() const { return name + " check judged"; }
  // Says that it has not.
  [[nodiscard]] std::string gap() const;
};

struct StandardChecks {
  std::vector<StandardCheck> all;

  [[nodiscard]] bool has_liveness() const;
  [[nodiscard]] bool has_rule(std::string_view rule) const {
    for (const StandardCheck& one : all) {
      for (const std::string& name : one.safety) {
        if (name == rule) return true;
      }
      if (one.liveness == rule) return true;
    }
    return false;
  }
  // Whether the rule concerns how a protocol works, and not what its users see.
  [[nodiscard]] bool is_internal(std::string_view rule) const;
  // Throws std::invalid_argument if the format has a rule of the same name.
  void add_rules(sim::ProtocolFormat& format) const;
};

// Throws std::invalid_argument if the declaration is malformed or does not fit the notices.
void add_standard_check(Description& description, const JsonTree& declaration,
                        const std::vector<PayloadType>& notices);

// Runs a protocol's ready-made checks, if it has any. A copy is cheap and independent.
class NoticeChecker {
 public:
  using Groups = std::vector<std::vector<std::uint32_t>>;  // as in ClusterView

  static inline const sim::NodeKinds no_kinds = {};

  // Without `recovers_within`, as in a search, liveness allows no work to be in progress. The
  // description and the kinds must outlive the checker.
  NoticeChecker(const Description& description, std::uint32_t nodes,
                std::optional<Duration> recovers_within = {},
                const sim::NodeKinds& kinds = no_kinds);

  // Throws MachineFailed for a notice that lacks a field.
  void stepped(Instant now, NodeId node, const Effects& effects,
               std::vector<sim::Violation>& found) {
    if (!states_.empty()) read_notices(now, node, effects, found);
  }
  void crashed(NodeId node);
  void corrupted(NodeId node);
  void finished(const Groups& groups);
  // Recovery does not wait for the liveness rules among these.
  void ignore(const std::vector<std::string>& rules);

  [[nodiscard]] bool has_liveness() const { return has_liveness_; }
  // A busy cluster always has work in progress. Recovery therefore concerns the work that begins up
  // to half of `recovers_within` after a fault, and later work is overdue after the same time.
  void disturbed() { calm_since_.reset(); }
  [[nodiscard]] bool has_recovered(const Groups& groups) const;
  // False if there are liveness rules, and they excuse every one of these groups.
  [[nodiscard]] bool can_progress_in(const Groups& groups) const;
  [[nodiscard]] std::vector<sim::Violation> overdue(Instant now, const Groups& groups) const;

  // One sentence for each check that has judged nothing.
  [[nodiscard]] std::vector<std::string> gaps() const;
  // Counts the judged notices as decisions. A gap makes the count 0, and may make a pass undecided.
  void add_evidence(const sim::Scenario& scenario, sim::Outcome& outcome) const;

  // For the exhaustive search. `rules` are those of the protocol's own checks.
  [[nodiscard]] sim::CheckedRules checked_rules(sim::CheckedRules rules) const;
  [[nodiscard]] std::string history() const;
  void add_witnesses(std::set<std::string>& witnesses) const;

 private:
  struct State {
    const StandardCheck* declared;
    std::shared_ptr<NoticeMonitor> monitor;  // copied on write
    std::uint64_t judged = 0;
    bool ignores_liveness = false;
    std::uint32_t seen_types = 0;  // one bit for each of StandardCheck::notices
    NoticeMonitor& writable();
  };

  void read_notices(Instant now, NodeId node, const Effects& effects,
                    std::vector<sim::Violation>& found);
  [[nodiscard]] std::vector<sim::Violation> missing(const Groups& groups, Instant horizon) const;
  [[nodiscard]] bool can_progress(const std::vector<std::uint32_t>& group) const;
  [[nodiscard]] bool is_exempt(NodeId node) const;

  const Description* description_;
  const sim::NodeKinds* kinds_;
  std::uint32_t nodes_;
  std::optional<Duration> recovers_within_;
  std::optional<Instant> calm_since_;  // the first step after the latest fault
  bool has_liveness_ = false;
  std::vector<State> states_;
  std::set<NodeId> faulty_;
  bool requires_progress_ = true;  // of some group at the end
};

}  // namespace lockstep::hosted
