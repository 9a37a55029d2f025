// The table of a protocol's rules: what each requires, and what a run needs in order to check it.
// The texts are not copied, so they must be literals.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace lockstep::sim {

struct ProtocolFormat;

enum class RuleKind : std::uint8_t { safety, liveness };
constexpr std::string_view name_of(RuleKind kind) {
  return kind == RuleKind::safety ? "safety" : "liveness";
}

// When a rule is judged.
enum class RuleTiming : std::uint8_t {
  steps,  // by the protocol's checker, after each step or at the end of the run
  quiet,  // by that checker, once `expect.recovers_within` has passed without a fault
  // The simulator itself decides whether a run has judged the rules below.
  steady_leader,
  stragglers,
  recovery,
  progress,
  history,
  decisions,
  guard,     // always; a violation ends the run, and the list of checks leaves the rule out
  automatic  // whenever possible, although nobody has asked for the check
};

// What must occur in a run before a rule counts as checked.
struct RulePremise {
  std::string_view text = {};  // a noun phrase without an article: "elected leader"
  // Any one of these shows that the premise occurred: a coverage condition that was met, a metric
  // above zero, a kind of operation that succeeded, or a name from Watch::add_signs.
  std::vector<std::string_view> signs = {};
  // A run without the premise does not list the rule. It warns instead if the premise is essential,
  // or if the scenario has asked for one of the signs, for example with a kind of operation.
  bool is_essential = false;
  std::string_view remedy = "make the run longer or its faults milder";
};

struct RuleSpec {
  std::string_view name;
  RuleKind kind;
  std::string_view sentence;  // what holds unless the rule is violated
  RulePremise premise;
  RuleTiming timing = RuleTiming::steps;
  // A part of the check waits for `expect.recovers_within`, although the timing does not say so.
  // Shrinking then keeps that deadline.
  bool uses_deadline = false;

  // Whether the signs of the premise decide if a run has checked the rule.
  [[nodiscard]] bool needs_signs() const {
    return timing == RuleTiming::steps || timing == RuleTiming::quiet;
  }
};

using RuleTable = std::vector<RuleSpec>;

// Appends the rows to the format's table, and their names to `rules` and `liveness_rules`. A row
// whose name is in the table already is left out.
void add_rules(ProtocolFormat& format, const RuleTable& rows);

// One of the rules that Lockstep checks for any protocol, such as "recovery"; null for other names.
[[nodiscard]] const RuleSpec* find_general_rule(std::string_view name);
// REQUIRES: there is such a rule.
[[nodiscard]] const RuleSpec& general_rule(std::string_view name);
// Whether the name is that of a general rule with this timing.
[[nodiscard]] bool has_timing(std::string_view name, RuleTiming timing);

// A row of the protocol's table, or a general rule that applies to the protocol. Null for a rule
// without a description, such as a user's invariant.
[[nodiscard]] const RuleSpec* find_rule(const ProtocolFormat& format, std::string_view name);

}  // namespace lockstep::sim
