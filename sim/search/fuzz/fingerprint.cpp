#include "sim/search/fuzz/fingerprint.hpp"

#include <algorithm>
#include <cctype>

#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/rule_sameness.hpp"

namespace lockstep::sim {
namespace {

bool is_digit(char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; }
bool is_letter(char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; }

// An author's message may print whole states, which change while a scenario shrinks.
bool is_hosted_check(std::string_view rule, const ProtocolFormat* format) {
  if (format == nullptr || format->definition == nullptr) return false;
  const hosted::Description& description = format->definition->description();
  if (description.checks && description.checks->has_rule(rule)) return true;
  if (description.service &&
      std::ranges::count(description.service->models, rule, &hosted::ConsistencyModel::rule) > 0)
    return true;
  return std::count(description.invariants.begin(), description.invariants.end(), rule) > 0 ||
         std::count(description.liveness.begin(), description.liveness.end(), rule) > 0;
}

std::string pattern_of_cause(const Violation& violation) {
  if (violation.cause.empty()) return shape_of(violation.text);
  return violation.is_cause_exact ? violation.cause : shape_of(violation.cause);
}

RunEnd violated_end(const Violation& violation, const ProtocolFormat* format = nullptr) {
  const std::string& rule = violation.rule;
  std::string fingerprint = rule;
  switch (is_hosted_check(rule, format) ? Sameness::by_rule : sameness_in_tables(format, rule)) {
    case Sameness::by_rule: break;
    case Sameness::by_pattern: fingerprint += ": " + shape_of(violation.text); break;
    case Sameness::by_cause: fingerprint += ": " + pattern_of_cause(violation); break;
  }
  return {RunEnd::Kind::violated, rule, violation.text, std::move(fingerprint),
          violation.assertion};
}

}  // namespace

std::string_view name_of(RunEnd::Kind kind) {
  switch (kind) {
    case RunEnd::Kind::passed: return "pass";
    case RunEnd::Kind::violated: return "violated";
    case RunEnd::Kind::undecided: return "undecided";
    case RunEnd::Kind::differs: return "not deterministic";
    case RunEnd::Kind::failed: return "error";
    case RunEnd::Kind::died: return "died";
    case RunEnd::Kind::hung: return "hung";
  }
  return "?";
}

// A failed assertion says "file:line: claim", and its line is no chance. Lockstep's own violations
// have that part as their `cause`. In other texts, stored fingerprints end it before " on ".
std::string shape_of(std::string_view text) {
  const std::size_t on = text.find(" on ");
  const bool check = text.find(".cpp:") < on || text.find(".hpp:") < on;
  if (check) return std::string(text.substr(text.rfind('/', on) + 1, on - text.rfind('/', on) - 1));
  std::string shape;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') {
      const std::size_t end = text.find('"', i + 1);
      if (end == std::string_view::npos) break;
      i = end;
      shape += '#';
    } else if (is_digit(text[i])) {
      while (i + 1 < text.size() && (is_digit(text[i + 1]) || text[i + 1] == '.')) ++i;
      // n3 and c1 are names.
      const std::size_t size = shape.size();
      const bool name = size > 0 && (shape.back() == 'n' || shape.back() == 'c') &&
                        (size == 1 || !is_letter(shape[size - 2]));
      if (name) shape.pop_back();
      shape += '#';
    } else {
      shape += text[i];
    }
  }
  return shape;
}

RunEnd end_of(const Outcome& outcome, const ProtocolFormat* format) {
  if (outcome.verdict == RunVerdict::pass) return {};
  if (!outcome.violations.empty() && outcome.verdict == RunVerdict::violated)
    return violated_end(outcome.violations.front(), format);
  RunEnd end = violated_end(
      {"claim", outcome.reasons.empty() ? "" : outcome.reasons.front(), nobody, outcome.ended});
  if (outcome.verdict == RunVerdict::undecided) end.kind = RunEnd::Kind::undecided;
  return end;
}

std::vector<RunEnd> ends_of(const Outcome& outcome, const ProtocolFormat* format) {
  std::vector<RunEnd> ends;
  for (const Violation& violation : outcome.violations)
    ends.push_back(violated_end(violation, format));
  if (ends.empty() && outcome.verdict != RunVerdict::pass) ends.push_back(end_of(outcome));
  return ends;
}

RunEnd failed_end(std::string text) {
  const std::string shape = shape_of(text);
  return {RunEnd::Kind::failed, "error", std::move(text), "error: " + shape};
}

RunEnd died_end(int signal) {
  const std::string rule = "signal " + std::to_string(signal);
  return {RunEnd::Kind::died, rule, "its process was ended by " + rule, rule};
}

RunEnd hung_end() {
  return {RunEnd::Kind::hung, "hang", "the run made no progress within the timeout (--patience)",
          "hang"};
}

RunEnd timed_out_end() {
  return {RunEnd::Kind::undecided, "timeout",
          "the run timed out while it was still making progress; raise --patience", "timeout"};
}

RunEnd misfit_end(const std::string& refusal) {
  return {RunEnd::Kind::undecided, "settings",
          "the values of --set fit no scenario of this seed: " + refusal, "settings"};
}

}  // namespace lockstep::sim
