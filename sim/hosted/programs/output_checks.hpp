// Checks what the programs say about themselves: the lines of their logs, and the assertions that
// they write in the format of Antithesis's SDK. A violation does not end the run.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {
struct RunState;
}

namespace lockstep::sim::programs {

struct Settings;
struct Site;

inline constexpr const char *log_line_rule = "log line", *assertion_rule = "server assertion";

// The file for assertions that these variables name, or an empty string.
[[nodiscard]] std::string assertion_file_in(const std::vector<std::string>& environment);

class OutputChecks {
 public:
  void add_log_line(const Site& site, NodeId node, std::string_view line);

  void expect_assertions() { expects_assertions_ = true; }
  // The bytes of one `opening` of the file are consecutive.
  void add_assertions(const Site& site, NodeId machine, std::uint64_t opening,
                      std::string_view bytes);

  // Reports the violations so far. Those of the start-up wait for this call.
  void report(RunState& run);
  // At the end of the run. Adds the coverage conditions that were met to those of the run.
  void judge(const Site& site, Outcome& outcome);
  // Corrects the entries of the two rules.
  void list(const Settings& settings, CheckList& checks) const;

  // All coverage conditions that the programs have mentioned, whether they were met or not.
  [[nodiscard]] const std::set<std::string>& conditions() const { return conditions_; }

 private:
  void add_assertion(const Site& site, NodeId machine, const std::string& line);
  void violate(const Site& site, Violation violation);

  std::vector<Violation> pending_;
  std::set<std::pair<std::string, std::string>> violated_;  // each rule with its causes
  std::set<NodeId> logging_nodes_;

  bool expects_assertions_ = false, has_assertions_ = false, could_fail_ = false;
  std::map<std::pair<NodeId, std::uint64_t>, std::string> unfinished_lines_;
  std::set<std::string> conditions_, met_conditions_;
  std::string unreadable_;  // describes the first such line
  std::string cut_short_;   // the same for a line without an end
};

}  // namespace lockstep::sim::programs
