// The signs by which a run shows that the premises of its rules occurred (scenario/rule_table.hpp).
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::sim {

class CheckList;
struct HistoryOperation;
struct ProtocolFormat;
struct RulePremise;

class PremiseSigns {
 public:
  void add(std::string_view sign, bool occurred = true) {
    if (occurred && !seen_.contains(sign)) seen_.emplace(sign);
  }
  // The scenario asks for this sign, so a run without it deserves a warning.
  void expect(std::string_view sign) {
    if (!expected_.contains(sign)) expected_.emplace(sign);
  }
  // Adds the names of those above zero.
  void add_metrics(const std::vector<std::pair<std::string, double>>& metrics);
  // Expects each kind of operation that was tried, and adds each kind that succeeded.
  void add_operations(const std::vector<HistoryOperation>& history);
  PremiseSigns& operator+=(const PremiseSigns& more);

  [[nodiscard]] bool shows(const RulePremise& premise) const;
  [[nodiscard]] bool expects(const RulePremise& premise) const;

 private:
  std::set<std::string, std::less<>> seen_, expected_;
};

// The signs that the simulator adds for every protocol, besides its metrics.
inline constexpr std::string_view decision_sign = "decisions";      // an honest node has decided
inline constexpr std::string_view survivor_sign = "node_survived";  // a node runs at the end

// Corrects the list for each rule of the protocol's table whose premise did not occur. The rule is
// marked as not judged if the premise was expected, and is removed otherwise.
void require_premises(const ProtocolFormat& format, const PremiseSigns& signs, CheckList& checks);

}  // namespace lockstep::sim
