#include "sim/report/diagnosis/related_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "sim/base/member_name.hpp"
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/report/diagnosis/value_tree.hpp"
#include "sim/scenario/rule_sameness.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_nodes = 2;  // whose steps are marked because the message names them

// A notice, or the change of one field of the state.
struct Observation {
  const LinkedStep* step = nullptr;
  bool is_notice = false;
  std::string_view name, value;

  [[nodiscard]] bool same_kind(const Observation& other) const {
    return is_notice == other.is_notice && name == other.name;
  }
  [[nodiscard]] std::string sentence() const {
    if (is_notice) return fmt::format("Emits {}.", with_signatures_last(value));
    if (name.empty()) return fmt::format("Becomes {}.", value);
    return fmt::format("Sets {} to {}.", name, value);
  }
  [[nodiscard]] MarkedStep mark() const { return {step, sentence()}; }
};

std::vector<Observation> observations_of(const LinkedStep& step) {
  std::vector<Observation> all;
  for (const std::string& effect : step.traced.effects) {
    if (!effect.starts_with("notify ")) continue;
    const std::string_view notice = text_after(effect, " ");
    all.push_back({&step, true, notice.substr(0, notice.find('{')), notice});
  }
  if (step.previous == nullptr) return all;
  for (const FieldChange& change : changed_fields(step.previous->traced.state, step.traced.state))
    all.push_back({&step, false, change.name, change.after});
  return all;
}

// Measures how well an observation matches the words of a violation.
class MessageMatcher {
 public:
  // A number alone matches too easily to count as evidence.
  static constexpr int number_score = 1, word_score = 3;

  explicit MessageMatcher(const Violation& violation)
      : words_(split_words(violation.text + " " + violation.rule)) {
    for (const std::string& word : words_) {
      const auto node = parse_endpoint_name(word);
      if (node && !is_client(*node) && std::count(nodes_.begin(), nodes_.end(), *node) == 0)
        nodes_.push_back(*node);
    }
  }

  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }

  // Whether a node acts in the message, as n2 does in "n1 and n2 lead" but not in "n1 suspects n2".
  [[nodiscard]] bool is_subject(NodeId node) const {
    const auto name = std::find(words_.begin(), words_.end(), member_name(node));
    return node == nodes_.front() || name[-1] == "and" || name[-1] == "but";
  }

  [[nodiscard]] int score(const Observation& seen) const {
    int total = text_score(seen.name);
    if (!seen.is_notice) return total + field_score({seen.name, seen.value});
    for (const TextField& field : split_fields(seen.value)) total += field_score(field);
    return total > 0 ? total + 1 : total;  // a notice says more than the change that comes with it
  }

 private:
  // "decided" matches "decision", and a hash matches its abbreviation.
  static bool similar(std::string_view a, std::string_view b) {
    return a.substr(0, 4) == b.substr(0, 4);
  }

  // The score of the best word, so that a long value has no advantage.
  [[nodiscard]] int text_score(std::string_view text) const {
    int best = 0;
    for (const std::string& word : split_words(text)) {
      const bool numeric = word.find_first_not_of("n0123456789") == std::string::npos;
      for (const std::string& own : words_) {
        if (numeric ? own == word || own == "n" + word : similar(own, word))
          best = std::max(best, numeric || word.size() < 3 ? number_score : word_score);
      }
    }
    return best;
  }

  // A message that says "slot 2" confirms slot=2 and contradicts slot=3.
  [[nodiscard]] int field_score(const TextField& field) const {
    if (!leading_number(field.value)) return text_score(field.value);
    bool contradicted = false;
    for (std::size_t i = 0; i + 1 < words_.size(); ++i) {
      if (words_[i] != field.name || !leading_number(words_[i + 1])) continue;
      if (words_[i + 1] == field.value) return word_score;
      contradicted = true;
    }
    return contradicted ? -2 * word_score : text_score(field.value);
  }

  std::vector<std::string> words_;
  std::vector<NodeId> nodes_;  // in the order in which the message names them
};

// Keeps the latest of the observations with the highest score.
struct BestMatch {
  int score = 0;  // initially the least score that counts
  std::optional<Observation> found = {};

  bool offer(const Observation& seen, int its_score) {
    if (its_score < score) return false;
    score = its_score;
    found = seen;
    return true;
  }
};

// If a step commits what another node has committed before, or makes a leader of a node that has
// committed less than another, the step that first committed the latest of those entries.
std::optional<MarkedStep> first_commit(const TraceIndex& trace, const LinkedStep& failed) {
  if (failed.previous == nullptr) return std::nullopt;
  const TracedStep &before = failed.previous->traced, &after = failed.traced;
  const bool commits = after.commit > before.commit;
  if (!commits && (after.role != "leader" || before.role == "leader")) return std::nullopt;
  const LinkedStep* first = nullptr;
  std::uint64_t index = before.commit;
  for (const LinkedStep& step : trace.steps) {
    if (&step == &failed) break;
    const auto reached = commits ? std::min(step.traced.commit, after.commit) : step.traced.commit;
    if (reached <= index) continue;
    index = reached;
    first = &step;
  }
  if (first == nullptr) return std::nullopt;
  return MarkedStep{first, fmt::format("Commits index {}.", index)};
}

// Whether the violation is a failure of code, whose message says nothing about the protocol.
bool is_exception(const Violation& violation) {
  return has_timing(violation.rule, RuleTiming::guard) ||
         sameness_in_tables(nullptr, violation.rule) == Sameness::by_cause;
}

// Whether two observations of one kind may conflict, although the message names no other node.
bool may_conflict(const Observation& earlier, const Observation& later,
                  const MessageMatcher& matcher) {
  const int match = std::min(matcher.score(earlier), matcher.score(later));
  if (earlier.step->traced.node == later.step->traced.node)
    return earlier.is_notice && match >= MessageMatcher::word_score;
  if (!matcher.nodes().empty() && !earlier.is_notice) return false;
  if (match >= MessageMatcher::word_score) return true;
  return earlier.value != later.value &&
         (match > 0 || (earlier.is_notice && matcher.nodes().empty()));
}

// An earlier observation, and the one of the same kind in `last` that it seems to contradict.
std::optional<std::pair<Observation, Observation>> find_conflict(const TraceIndex& trace,
                                                                 const LinkedStep& last,
                                                                 const MessageMatcher& matcher) {
  std::vector<NodeId> others = matcher.nodes();
  std::erase(others, last.traced.node);
  const std::vector<Observation> own = observations_of(last);
  BestMatch best;
  std::optional<std::pair<Observation, Observation>> conflict;
  for (const LinkedStep& step : trace.steps) {
    if (&step == &last || own.empty()) break;
    const NodeId node = step.traced.node;
    if (!others.empty() && std::count(others.begin(), others.end(), node) == 0) continue;
    for (const Observation& seen : observations_of(step)) {
      for (const Observation& mine : own) {
        if (!mine.same_kind(seen) || (others.empty() && !may_conflict(seen, mine, matcher)))
          continue;
        // In a tie, another node and another value are more likely to conflict.
        const int contrast = int{node != last.traced.node} + int{seen.value != mine.value};
        if (best.offer(seen, 3 * (matcher.score(seen) + matcher.score(mine)) + contrast))
          conflict.emplace(seen, mine);
      }
    }
  }
  return conflict;
}

// The notice or new role that matches the message best, at one node or, for nobody, at any.
std::optional<Observation> best_mention(const TraceIndex& trace, std::uint64_t last_step,
                                        NodeId node, const MessageMatcher& matcher) {
  BestMatch best{MessageMatcher::word_score};
  for (const LinkedStep& step : trace.steps) {
    if (step.traced.number > last_step) break;
    if (node != nobody && step.traced.node != node) continue;
    for (const Observation& seen : observations_of(step)) {
      if (seen.is_notice || seen.name.empty()) best.offer(seen, matcher.score(seen));
    }
  }
  return best.found;
}

std::vector<MarkedStep> last_change(const TraceIndex& trace, std::uint64_t last_step, NodeId node) {
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (step->traced.number > last_step || step->traced.node != node || step->is_of_adversary())
      continue;
    if (step->previous == nullptr || step->previous->traced.state != step->traced.state)
      return {{&*step, "The node's last visible change of state before the check."}};
  }
  return {};
}

// The first operation without a result that began after the last fault, or else the latest one.
std::vector<MarkedStep> unanswered_operation(const TraceIndex& trace, std::uint64_t last_step) {
  const LinkedStep* last = trace.find(last_step);
  std::size_t calm = last == nullptr ? 0 : last->line;
  for (; calm > 0; --calm) {
    const auto* fault = std::get_if<TracedFault>(&trace.lines[calm]);
    if (fault != nullptr && fault->kind != "tell") break;
  }
  const Exchange* waiting = nullptr;
  for (const Exchange& one : trace.exchanges) {
    if (one.requested->traced.number > last_step) break;
    if (!one.is_operation() || one.has_result()) continue;
    waiting = &one;
    if (one.requested->line > calm) break;
  }
  if (waiting == nullptr) return {};
  return {{waiting->requested,
           fmt::format("{} begins, and {}.", without_identity(waiting->request),
                       waiting->answered == nullptr ? "is never answered"
                                                    : "ends with " + std::string(waiting->reply))}};
}

}  // namespace

std::vector<MarkedStep> steps_around_failure(const TraceIndex& trace,
                                             const ExplainedViolation& found) {
  const LinkedStep& failed = *found.detected;
  if (is_exception(found.violation)) return {{&failed, "The run fails at this step.", false}};
  MarkedStep failure{&failed, "The check fails after this step.", false};

  const MessageMatcher matcher(found.violation);
  const auto conflict = find_conflict(trace, failed, matcher);
  // A periodic timer can fire at the very end, just before the checks of the final state.
  failure.inferred = &failed == &trace.steps.back() && failed.traced.event == "timer_fired" &&
                     !(conflict && matcher.score(conflict->second) >= MessageMatcher::word_score);
  std::vector marks{failure};
  const bool has_conflict = conflict && !failure.inferred;
  if (has_conflict) {
    marks.front().text = conflict->second.sentence() + " " + failure.text;
    marks.push_back(conflict->first.mark());
  }
  // A conflict already pairs a commit with the other node's commit.
  const auto commit = first_commit(trace, failed);
  if (commit && (!has_conflict || failed.traced.commit == failed.previous->traced.commit))
    marks.push_back(*commit);
  if (has_conflict) return marks;
  for (const NodeId node : matcher.nodes()) {
    if (marks.size() > most_nodes || (node == failed.traced.node && !failure.inferred)) continue;
    if (const auto seen = best_mention(trace, found.last_step, node, matcher))
      marks.push_back(seen->mark());
  }
  return marks;
}

std::vector<MarkedStep> steps_named_by(const TraceIndex& trace, const ExplainedViolation& found) {
  const Violation& violation = found.violation;
  if (has_timing(violation.rule, RuleTiming::recovery))
    return unanswered_operation(trace, found.last_step);
  if (is_exception(violation)) return last_change(trace, found.last_step, violation.node);
  const MessageMatcher matcher(violation);
  std::vector<NodeId> nodes = matcher.nodes();
  std::erase_if(nodes, [&](NodeId node) { return !matcher.is_subject(node); });
  nodes.resize(std::clamp<std::size_t>(nodes.size(), 1, most_nodes), violation.node);
  std::vector<MarkedStep> marks;
  for (const NodeId node : nodes) {
    const auto seen = best_mention(trace, found.last_step, node, matcher);
    const auto own = seen ? std::vector{seen->mark()} : last_change(trace, found.last_step, node);
    marks.insert(marks.end(), own.begin(), own.end());
    if (!seen || node != nobody) continue;
    if (const auto conflict = find_conflict(trace, *seen->step, matcher))
      marks.push_back(conflict->first.mark());
  }
  return marks;
}

}  // namespace lockstep::sim::diagnosis
