#include "sim/hosted/programs/output_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/programs/clients/result.hpp"
#include "sim/hosted/programs/computer.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/program_conditions.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::string_view assertion_setting = "ANTITHESIS_SDK_LOCAL_OUTPUT=";
constexpr std::size_t longest_assertion = 16 << 20;
constexpr const char* one_object_a_line = "write one JSON object a line, as the SDK does";

// Whether a part of the line matches the pattern, in which * stands for any text.
bool has_match(std::string_view line, std::string_view pattern) {
  while (!pattern.empty()) {
    const std::string_view piece = pattern.substr(0, pattern.find('*'));
    const std::size_t at = line.find(piece);
    if (at == std::string_view::npos) return false;
    line.remove_prefix(at + piece.size());
    pattern.remove_prefix(std::min(pattern.size(), piece.size() + 1));
  }
  return true;
}

std::string short_quote(std::string_view words) {
  constexpr std::size_t longest = 300;
  return text::one_line(text::beginning_of(words, longest)) + (words.size() > longest ? "…" : "");
}

std::string moment_text(const Site& site) {
  return site.phase == Phase::test ? "at " + to_text(site.run.now) : "during the start-up";
}

// As in " (raft.go:12), with the details {…}".
std::string origin_of_assertion(Json& assertion) {
  std::string origin;
  if (Json& place = assertion["location"]; place.is_object() && place["file"].is_string())
    origin = fmt::format(" ({}:{})", bare_text(place["file"]), bare_text(place["begin_line"]));
  if (const Json& details = assertion["details"]; !details.empty())
    origin += ", with the details " + lenient_dump(details);
  return short_quote(origin);
}

bool is_well_formed(Json& assertion) {
  if (!assertion.is_object()) return false;
  const std::string type = bare_text(assertion["assert_type"]);
  return (type == "always" || type == "sometimes" || type == "reachability") &&
         assertion["message"].is_string() && assertion["hit"].is_boolean() &&
         assertion["must_hit"].is_boolean() && assertion["condition"].is_boolean();
}

}  // namespace

std::string assertion_file_in(const std::vector<std::string>& environment) {
  for (const std::string& setting : environment) {
    if (setting.starts_with(assertion_setting)) return setting.substr(assertion_setting.size());
  }
  return {};
}

void OutputChecks::add_log_line(const Site& site, NodeId node, std::string_view line) {
  if (is_client(node)) return;
  const NodeSettings& settings = site.settings.node(node);
  if (settings.fail_on_log.empty()) return;
  logging_nodes_.insert(node);
  const auto matches = [&](const std::string& pattern) { return has_match(line, pattern); };
  const auto pattern = std::ranges::find_if(settings.fail_on_log, matches);
  if (pattern == settings.fail_on_log.end() || std::ranges::any_of(settings.allow_in_log, matches))
    return;
  violate(site, {.rule = log_line_rule,
                 .text = fmt::format("{} logged '{}' {}", display_name(node), short_quote(line),
                                     moment_text(site)),
                 .node = node,
                 .at = {},
                 .cause = *pattern});
}

void OutputChecks::add_assertions(const Site& site, NodeId machine, std::uint64_t opening,
                                  std::string_view bytes) {
  std::string& line = unfinished_lines_[{machine, opening}];
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
    line += bytes.substr(0, end);
    add_assertion(site, machine, std::exchange(line, {}));
    bytes.remove_prefix(end + 1);
  }
  line += bytes;
  if (line.size() > longest_assertion) add_assertion(site, machine, std::exchange(line, {}));
  if (line.empty()) unfinished_lines_.erase({machine, opening});
}

void OutputChecks::add_assertion(const Site& site, NodeId machine, const std::string& line) {
  if (line.find_first_not_of(" \t\r") == std::string::npos) return;
  Json json = Json::parse(line, nullptr, false);
  // The SDK also writes its version, events and hints for a search.
  if (json.is_object() && !json.contains("antithesis_assert")) return;
  if (!json.is_object() || !is_well_formed(json["antithesis_assert"])) {
    if (unreadable_.empty()) {
      unreadable_ = fmt::format("{} wrote '{}' among its assertions, which Lockstep cannot read",
                                display_name(machine), short_quote(line));
    }
    return;
  }
  Json& assertion = json["antithesis_assert"];
  const std::string type = bare_text(assertion["assert_type"]);
  const std::string message = bare_text(assertion["message"]);
  // Without `hit`, the line only announces that the assertion exists.
  const bool is_hit = assertion["hit"].get<bool>(), holds = assertion["condition"].get<bool>();
  const bool must_hit = assertion["must_hit"].get<bool>();
  const bool is_always = type == "always", is_sometimes = type == "sometimes";
  const bool is_unreachable = type == "reachability" && !must_hit;
  has_assertions_ = true;
  could_fail_ = could_fail_ || is_unreachable || (is_always && is_hit);
  if (must_hit || is_sometimes) {
    const std::string condition = std::string(program_condition_prefix) + text::one_line(message);
    conditions_.insert(condition);
    if (is_hit && (holds || !is_sometimes)) met_conditions_.insert(condition);
  }
  if (!is_hit || !(is_unreachable || (is_always && !holds))) return;
  violate(site, {.rule = assertion_rule,
                 .text = fmt::format("{} {} '{}' {}{}", display_name(machine),
                                     is_always ? "failed the assertion" : "reached the unreachable",
                                     short_quote(message), moment_text(site),
                                     origin_of_assertion(assertion)),
                 .node = machine,
                 .at = {},
                 .cause = message});
}

// Keeps the first violation for each pattern or assertion.
void OutputChecks::violate(const Site& site, Violation violation) {
  if (!violated_.emplace(violation.rule, violation.cause).second) return;
  violation.is_cause_exact = true;
  if (site.phase == Phase::test) {
    RunState& run = site.run;
    violation.at = run.now;
    run.faults.world().at(run.now, [this, &run] { report(run); });
  }
  pending_.push_back(std::move(violation));
}

void OutputChecks::report(RunState& run) {
  for (Violation& violation : std::exchange(pending_, {})) run.report(std::move(violation));
}

void OutputChecks::judge(const Site& site, Outcome& outcome) {
  // A kill may have cut such a line short, or only its line end is missing.
  for (const auto& [source, line] : unfinished_lines_) {
    if (Json::accept(line)) {
      add_assertion(site, source.first, line);
    } else if (cut_short_.empty() && line.find_first_not_of(" \t\r") != std::string::npos) {
      cut_short_ = fmt::format("{} never finished the assertion '{}'", display_name(source.first),
                               short_quote(line));
    }
  }
  report(site.run);
  site.run.witnesses.insert(met_conditions_.begin(), met_conditions_.end());
  if (unreadable_.empty() || is_ignored(site.scenario, assertion_rule)) return;
  if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::undecided;
  outcome.reasons.push_back(not_checked_text({assertion_rule}, unreadable_, one_object_a_line));
}

void OutputChecks::list(const Settings& settings, CheckList& checks) const {
  std::vector<std::string> silent;
  for (std::uint32_t number = 1; number <= settings.nodes.size(); ++number) {
    const NodeId node(number);
    if (!settings.node(node).fail_on_log.empty() && !logging_nodes_.contains(node))
      silent.push_back(display_name(node));
  }
  if (!silent.empty()) {
    checks.skipped(log_line_rule, fmt::format("{} logged nothing", fmt::join(silent, ", ")),
                   "make the server log to stdout or stderr, and flush each line");
  } else if (logging_nodes_.empty()) {
    checks.remove(log_line_rule);
  } else {
    checks.judged(log_line_rule);
  }

  if (!expects_assertions_) {
    checks.remove(assertion_rule);
  } else if (!unreadable_.empty()) {
    checks.skipped(assertion_rule, unreadable_, one_object_a_line);
  } else if (!cut_short_.empty()) {
    checks.skipped(assertion_rule, cut_short_, "write each line with one call, without a buffer");
  } else if (!has_assertions_) {
    checks.skipped(assertion_rule, "no program wrote an assertion",
                   "build the server with the SDK enabled");
  } else if (!could_fail_) {
    checks.skipped(assertion_rule, "no 'always' assertion was evaluated",
                   "use a workload that reaches one");
  } else {
    checks.judged(assertion_rule);
  }
}

}  // namespace lockstep::sim::programs
