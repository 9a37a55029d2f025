#include "sim/report/diagnosis/related_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "sim/base/member_name.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

// A notice, or the change of one field of the state.
struct Observation {
  const LinkedStep* step = nullptr;
  bool is_notice = false;
  std::string_view name, value;

  [[nodiscard]] bool same_kind(const Observation& other) const {
    return is_notice == other.is_notice && name == other.name;
  }
  [[nodiscard]] std::string sentence() const {
    if (is_notice) return fmt::format("Emits {}.", value);
    if (name.empty()) return fmt::format("Becomes {}.", value);
    return fmt::format("Sets {} to {}.", name, value);
  }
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

  [[nodiscard]] int score(const Observation& seen) const {
    int total = text_score(seen.name);
    if (!seen.is_notice) return total + field_score({seen.name, seen.value});
    for (const TextField& field : split_fields(seen.value)) total += field_score(field);
    return total > 0 ? total + 1 : total;  // a notice says more than the change that comes with it
  }

 private:
  // "lead" matches "leader", and a hash matches its abbreviation.
  static bool similar(const std::string& a, const std::string& b) {
    if (std::min(a.size(), b.size()) < 4) return a == b;
    return a.starts_with(b) || b.starts_with(a);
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

// Raft's checks name a committed index, but not the node that committed it.
std::optional<MarkedStep> first_commit(const TraceIndex& trace, const ExplainedViolation& found) {
  const std::string& message = found.violation.text;
  auto index = leading_number(text_after(message, "commits another entry at index "));
  if (!index) index = leading_number(text_after(message, "lacks entries up to "));
  if (!index || message.starts_with("in group")) return std::nullopt;
  for (const LinkedStep& step : trace.steps) {
    if (&step == found.detected) break;
    if (step.traced.commit >= *index)
      return MarkedStep{&step, fmt::format("Commits index {}.", *index)};
  }
  return std::nullopt;
}

bool is_exception(const Violation& violation) {
  return violation.rule == "machine failure" || violation.rule == "internal check";
}

}  // namespace

std::vector<MarkedStep> steps_around_failure(const TraceIndex& trace,
                                             const ExplainedViolation& found) {
  const LinkedStep& failed = *found.detected;
  if (is_exception(found.violation)) return {{&failed, "The run fails at this step.", false}};
  std::vector<MarkedStep> marks{{&failed, "The check fails after this step.", false}};
  if (const auto commit = first_commit(trace, found)) return {marks.front(), *commit};

  const MessageMatcher matcher(found.violation);
  std::vector<NodeId> others = matcher.nodes();
  std::erase(others, failed.traced.node);
  const bool names_only_itself = others.empty() && !matcher.nodes().empty();
  const std::vector<Observation> own = observations_of(failed);
  // A node that the message names is evidence too.
  BestMatch earlier{others.empty() ? 2 * MessageMatcher::number_score : 0};
  const Observation* counterpart = nullptr;
  for (const LinkedStep& step : trace.steps) {
    if (&step == &failed || own.empty()) break;
    const NodeId node = step.traced.node;
    if (!others.empty() && std::count(others.begin(), others.end(), node) == 0) continue;
    if (names_only_itself && node != failed.traced.node) continue;
    for (const Observation& seen : observations_of(step)) {
      for (const Observation& mine : own) {
        if (!mine.same_kind(seen)) continue;
        // In a tie, another node and another value are more likely to conflict.
        const int match = matcher.score(seen) + matcher.score(mine);
        const int contrast = int{node != failed.traced.node} + int{seen.value != mine.value};
        if (match <= 0 && others.empty() && !(seen.is_notice && contrast == 2)) continue;
        if (earlier.offer(seen, 3 * match + contrast)) counterpart = &mine;
      }
    }
  }
  if (counterpart == nullptr) return marks;
  marks.front().text = counterpart->sentence() + " " + marks.front().text;
  marks.push_back({earlier.found->step, earlier.found->sentence()});
  return marks;
}

std::vector<MarkedStep> steps_named_by(const TraceIndex& trace, const ExplainedViolation& found) {
  const MessageMatcher matcher(found.violation);
  std::vector<NodeId> nodes = matcher.nodes();
  if (found.violation.node != nobody) {
    std::erase(nodes, found.violation.node);
    nodes.insert(nodes.begin(), found.violation.node);
  }
  nodes.resize(std::min<std::size_t>(nodes.size(), is_exception(found.violation) ? 1 : 2));
  std::vector<MarkedStep> marks;
  for (const NodeId node : nodes) {
    BestMatch notice{MessageMatcher::word_score + 1};
    const LinkedStep* last_change = nullptr;
    for (const LinkedStep& step : trace.steps) {
      if (step.traced.number > found.last_step) break;
      if (step.traced.node != node) continue;
      if (step.previous == nullptr || step.previous->traced.state != step.traced.state)
        last_change = &step;
      for (const Observation& seen : observations_of(step)) {
        if (seen.is_notice) notice.offer(seen, matcher.score(seen));
      }
    }
    if (notice.found && !is_exception(found.violation)) {
      marks.push_back({notice.found->step, notice.found->sentence()});
    } else if (last_change != nullptr) {
      marks.push_back({last_change, "The node's last visible change of state before the check."});
    }
  }
  return marks;
}

}  // namespace lockstep::sim::diagnosis
