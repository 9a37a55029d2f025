#include "sim/world/run_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/world/verdict.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* figure_rule = "expected figure";
constexpr const char* recovery_claim_rule = "expected recovery";

constexpr std::string_view recovery_claim_path = "expect.recovers_each_within";
// The name of a coverage condition follows. The scenario may list the condition under an alias.
constexpr std::string_view unseen_path = "expect.never.";

// `name` is the member or index below the key of `expect`.
std::string claim_path(const std::string& key, const std::string& name, bool is_in_list) {
  return is_in_list ? fmt::format("expect.{}[{}]", key, name)
                    : fmt::format("expect.{}.{}", key, name);
}

// The text of a violated assertion begins with its label and a space.
std::string claim_label(const std::string& key, const std::string& name) {
  if (key == "figures") return name;
  if (key == "messages") return "the number of " + name;
  return claim_path(key, name, true);
}

Violation violated_claim(std::string path, Violation violation) {
  violation.assertion = std::move(path);
  return violation;
}

// What the operation came to, where that is not what is claimed.
std::string unlike_answer(const AnswerClaim& claim, const HistoryOperation& operation) {
  using enum HistoryOperation::Outcome;
  const std::string end = operation.outcome == ok       ? "ok"
                          : operation.outcome == failed ? "failed"
                                                        : "unknown";
  if (std::find(claim.ends.begin(), claim.ends.end(), end) == claim.ends.end())
    return "ends " + end;
  if (operation.outcome != ok) return "";
  if (claim.reads && operation.verb == "get" && *claim.reads != operation.found)
    return "reads " + (operation.found ? in_quotes(*operation.found) : "nothing");
  if (claim.swaps && operation.verb == "cas" && *claim.swaps != operation.swapped)
    return operation.swapped ? "swaps" : "does not swap";
  const Duration took = operation.returned - operation.invoked;
  return claim.takes && !claim.takes->admits(took.milliseconds()) ? "takes " + to_text(took) : "";
}

std::string unlike_answers(const AnswerClaim& claim, const std::vector<HistoryOperation>& history) {
  std::string unlike = "is not requested before the run ends";
  for (const HistoryOperation& operation : history) {
    if (operation.client != claim.client || operation.invoked != claim.at) continue;
    unlike = unlike_answer(claim, operation);
    if (!unlike.empty()) break;
  }
  return unlike;
}

void judge_number(const std::string& key, const std::string& name, double number,
                  const Limit& limit, Instant now, std::vector<Violation>& violations,
                  bool is_lower_bound = false) {
  if (is_lower_bound ? limit.admits_at_least(number) : limit.admits(number)) return;
  const std::string found = is_lower_bound
                                ? "at least " + figure_text(number) + " (still open at the end)"
                                : figure_text(number);
  const std::string text =
      claim_label(key, name) + " is " + found + ", but is expected to be " + limit.text;
  violations.push_back(
      violated_claim(claim_path(key, name, false), {figure_rule, text, nobody, now}));
}

}  // namespace

RunCheck::RunCheck(const Scenario& scenario, const FieldOf& field)
    : claims_(scenario.expect.claims), nodes_(scenario.nodes), sent_(claims_.messages.size()) {
  for (const StateClaim& claim : claims_.states) states_.emplace_back(claim, nodes_, field);
}

void RunCheck::add(std::optional<Violation> violation) {
  if (violation) found_.push_back(*std::move(violation));
}

void RunCheck::changed(Instant now, const NodeChange& change) {
  for (StateCheck& state : states_) add(state.changed(now, change.node));
  for (std::size_t i = 0; i < sent_.size(); ++i) {
    for (const MessageKind& kind : change.sent)
      sent_[i] += kind.is(claims_.messages[i].first) ? 1 : 0;
  }
}

void RunCheck::advances(Instant next) {
  for (StateCheck& state : states_) add(state.advances(next));
}

void RunCheck::disturbed(Instant now, const Recovery& recovery) {
  judge_wait(now, recovery);
  if (unrecovered_) return;
  unrecovered_ = now;
  waited_ = {};
}

void RunCheck::connected(const std::vector<EndpointSet>& groups) {
  majority_ = std::any_of(groups.begin(), groups.end(),
                          [&](const EndpointSet& group) { return 2 * group.size() > nodes_; });
}

// A further fault does not begin the wait anew, or frequent ones would excuse everything.
void RunCheck::judge_wait(Instant now, Recovery recovery) {
  const auto& bound = claims_.recovers_each_within;
  if (!bound || !majority_ || !unrecovered_) return unrecovered_.reset();
  recovery.finished();
  waited_ = std::max(waited_ + recovery.waited(now), recovery.longest_relapse(now).length);
  if (waited_ > *bound)
    found_.push_back(violated_claim(std::string(recovery_claim_path),
                                    {recovery_claim_rule,
                                     "no progress within " + to_text(*bound) + " of " +
                                         to_text(*unrecovered_) + ", when a fault started or ended",
                                     nobody, now}));
  if (waited_ > *bound || (recovery.recovered && !recovery.outage_since)) unrecovered_.reset();
}

void RunCheck::ends(Instant now, const Recovery& recovery) {
  for (StateCheck& state : states_) add(state.ends(now));
  for (std::size_t i = 0; i < sent_.size(); ++i) {
    const auto& [kind, limit] = claims_.messages[i];
    judge_number("messages", kind, sent_[i], limit, now, found_);
  }
  const std::optional<Instant> unrecovered = unrecovered_;
  judge_wait(now, recovery);
  // No deadline runs without a majority, but a cluster that ends in such an outage has not met one.
  Recovery finished = recovery;
  finished.finished();
  if (claims_.recovers_each_within && !majority_ && (!finished.recovered || finished.outage_since))
    without_majority_ = unrecovered.value_or(recovery.calm_since);
}

void RunCheck::doubt(Instant ended, Outcome& outcome) const {
  const auto too_short = [&](const char* key, const std::string& what) {
    outcome.checks.skipped(key, "the run ends too early", "make it longer");
    if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back("the run ends at " + to_text(ended) + ", too early for " + what +
                              "; make it longer");
  };
  for (const StateCheck& state : states_) {
    if (!state.is_reached(ended)) too_short("expect.states", state.text());
  }
  if (without_majority_) {
    const std::string cause = "the run ends without a connected majority after the fault at " +
                              to_text(*without_majority_);
    const char* const remedy = "restart or reconnect the nodes before the end";
    outcome.checks.skipped("expect.recovers_each_within", cause, remedy);
    if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(not_checked_text({"expect.recovers_each_within"}, cause, remedy));
  }
  if (unrecovered_)
    too_short("expect.recovers_each_within",
              "recovery from the fault at " + to_text(*unrecovered_));
}

Json only_assertion(const Json& expect, const std::string& path) {
  Json alone = Json::object();
  if (path.starts_with(unseen_path)) alone["never"].push_back(path.substr(unseen_path.size()));
  for (const std::string key : keys_of_run_claims) {
    if (!expect.contains(key)) continue;
    const Json& claims = expect[key];
    if (path == "expect." + key) alone[key] = claims;
    for (const auto& [name, claim] : claims.items()) {
      if (path != claim_path(key, name, claims.is_array())) continue;
      (claims.is_object() ? alone[key][name] : alone[key].emplace_back()) = claim;
    }
  }
  return alone;
}

Json claim_told_of(const Json& expect, const std::string& rule, const std::string& text) {
  if (rule == recovery_claim_rule) return only_assertion(expect, std::string(recovery_claim_path));
  for (const std::string key : keys_of_run_claims) {
    const Json claims = expect.value(key, Json());
    if (claims.is_object() != (rule == figure_rule)) continue;
    for (const auto& claim : claims.items()) {
      if (text.starts_with(claim_label(key, claim.key()) + ' '))
        return only_assertion(expect, claim_path(key, claim.key(), claims.is_array()));
    }
  }
  const std::string label = text.substr(0, text.find(' '));
  const bool is_condition = rule == "expected state" && label.find('[') == std::string::npos;
  return is_condition ? only_assertion(expect, std::string(unseen_path) + label) : Json::object();
}

void judge_claims(const RunClaims& claims, const std::vector<HistoryOperation>& history,
                  const std::set<std::string>& witnesses, Instant now,
                  std::vector<Violation>& violations, Outcome& outcome) {
  for (const auto& [name, limit] : claims.figures) {
    if (const auto figure = outcome.find_figure(name))
      judge_number("figures", name, *figure, limit, now, violations, outcome.is_lower_bound(name));
    else
      outcome.checks.skipped("expect.figures " + name, not_observable_reason,
                             not_observable_remedy);
  }
  for (const AnswerClaim& claim : claims.answers) {
    if (const std::string unlike = unlike_answers(claim, history); !unlike.empty())
      violations.push_back(violated_claim(
          claim.path, {"expected answer", claim.text + " " + unlike, claim.client, now}));
  }
  for (const std::string& witness : claims.unseen) {
    if (witnesses.contains(witness))
      violations.push_back(violated_claim(
          std::string(unseen_path) + witness,
          {"expected state", witness + " was seen, but is listed in expect.never", nobody, now}));
  }
}

}  // namespace lockstep::sim
