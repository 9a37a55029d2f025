// The rules that a scenario switches off with `expect.ignore`. Their violations are dropped, and
// all other rules count until the end of the run.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim {

struct ProtocolFormat;
struct Scenario;

// Explains why the rule cannot be switched off, or returns an empty string if it can.
[[nodiscard]] std::string why_not_ignorable(const ProtocolFormat& format, const std::string& rule);

// These two read the scenario's text, so do not call them for every step.
[[nodiscard]] std::vector<std::string> ignored_rules(const Scenario& scenario);
[[nodiscard]] bool is_ignored(const Scenario& scenario, std::string_view rule);

// The end of a verdict line: "  ignored: a, b", or nothing.
[[nodiscard]] std::string ignored_suffix(const std::vector<std::string>& rules);

}  // namespace lockstep::sim
