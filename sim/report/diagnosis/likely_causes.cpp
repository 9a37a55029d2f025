#include "sim/report/diagnosis/likely_causes.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "sim/report/diagnosis/quorums.hpp"
#include "sim/report/diagnosis/state_changes.hpp"
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/scenario/claims/claims.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_operations = 16;  // of a run in which all of them are shown
constexpr std::size_t most_candidates = 3000, most_groups = 200;
constexpr std::size_t longest_direct_chain = 5;  // two round trips, and the step that began them
constexpr double highest_cost = 7;

// How a step leads to a marked step.
struct Path {
  std::size_t length = 0;  // in steps of nodes
  bool is_direct = false;  // it consists of triggers and quorums

  [[nodiscard]] Path longer(std::size_t steps) const {
    return {length + steps, is_direct && length + steps <= longest_direct_chain};
  }
  [[nodiscard]] Path or_better(const Path& other) const {
    return {std::min(length, other.length), is_direct || other.is_direct};
  }
};

struct Candidate {
  StepGroup steps;  // the first one is judged
  Path path;
  double cost = 0;
  bool is_consequence = false;  // it follows from a marked step, instead of leading to one
  std::vector<StateChange> changes = {};
};

// Steps of clients and confirmations of the disk only pass something on.
bool is_worth_a_line(const LinkedStep& step) {
  const TracedStep& traced = step.traced;
  if (is_client(traced.node) || traced.event == "started") return false;
  return traced.event != "persisted" || leaves_a_mark(step);
}

bool is_periodic(const LinkedStep& step) {
  return step.traced.event == "timer_fired" && step.trigger != nullptr &&
         step.trigger->traced.event == "timer_fired" &&
         step.trigger->traced.name == step.traced.name;
}

// Walks backwards through a run, and collects the steps that could have influenced a root.
class CandidateSweep {
 public:
  explicit CandidateSweep(const RunContext& context) : context_(context) {}

  void await(const LinkedStep* step, Path path) {
    Path& known = awaited_.try_emplace(step, path).first->second;
    known = known.or_better(path);
  }
  // All that the step's node has done counts, as for a check of the nodes' states.
  void open(const LinkedStep& step, Path path) {
    Path& known = nodes_.try_emplace(machine_of(step), path).first->second;
    known = known.or_better(path);
  }

  void visit(const LinkedStep& step) {
    const auto awaited = awaited_.find(&step);
    const auto node = nodes_.find(machine_of(step));
    const bool is_client_step = is_client(step.traced.node);
    // A duplicate often makes a node write again what it already has.
    const bool repeats = context_.of(step).is_duplicate && context_.of(step).is_repeat &&
                         step.previous != nullptr && !step.state().empty() &&
                         step.previous->state() == step.state();
    const bool marks = !is_client_step && !repeats && leaves_a_mark(step);
    if (awaited == awaited_.end() && (node == nodes_.end() || !marks)) {
      if (node != nodes_.end() && !is_client_step) offer_unused(step, node->second);
      return;
    }
    const bool is_cause = awaited != awaited_.end();
    Path path = is_cause ? awaited->second : node->second;
    if (is_cause && node != nodes_.end() && marks)
      path.length = std::min(path.length, node->second.length);
    const bool is_collected = collected_.contains(&step);
    if (is_worth_a_line(step) && !is_collected) offer(step, path, marks);
    const std::size_t weight = is_worth_a_line(step) ? 1 : 0;
    if (step.trigger != nullptr && !is_periodic(step))
      await(step.trigger, Path{path.length, path.is_direct && is_cause}.longer(weight));
    if (is_client_step) return;
    if (marks) changed_.insert(machine_of(step));
    // The last change before a direct step counts as direct too.
    if (node != nodes_.end() && marks && !is_collected)
      node->second = {node->second.length + weight, false};
    open(step, {path.length + weight, path.is_direct && is_cause});
  }

  [[nodiscard]] std::vector<Candidate> take() { return std::move(candidates_); }

 private:
  static std::pair<NodeId, bool> machine_of(const LinkedStep& step) {
    return {step.traced.node, step.traced.second_copy};
  }

  void offer(const LinkedStep& step, Path path, bool marks) {
    constexpr std::size_t farthest_quorum = 40, most_searches = 1000;
    Candidate candidate{{&step}, path};
    if (!marks) candidate.cost = step.traced.event == "timer_fired" ? 3 : 1;
    if (path.is_direct || (path.length <= farthest_quorum && ++searches_ <= most_searches)) {
      for (const LinkedStep* member : rest_of_quorum(step)) {
        candidate.steps.push_back(member);
        collected_.insert(member);
        await(member, path);
      }
      if (!acts(step) && follows_quorum(step)) candidate.cost += 4;
    }
    candidates_.push_back(std::move(candidate));
  }

  // The cause may be that a node has ignored or refused a message, above all since its last change.
  void offer_unused(const LinkedStep& step, Path path) {
    constexpr std::size_t farthest = 8;
    const StepContext& context = context_.of(step);
    if (step.traced.message == 0 || context.is_repeat || path.length > farthest) return;
    if (follows_quorum(step)) return;
    candidates_.push_back(
        {{&step}, {path.length, false}, changed_.contains(machine_of(step)) ? 6.0 : 3.5});
  }

  const RunContext& context_;
  std::unordered_map<const LinkedStep*, Path> awaited_;
  std::map<std::pair<NodeId, bool>, Path> nodes_;  // the path from each node's next earlier change
  std::set<const LinkedStep*> collected_;          // the members of quorums
  std::set<std::pair<NodeId, bool>> changed_;      // the nodes whose last change has been visited
  std::size_t searches_ = 0;                       // for quorums
  std::vector<Candidate> candidates_;
};

// What became of an operation that began in a marked step.
void add_consequences(const TraceIndex& trace, const RunContext& context,
                      const ExplainedViolation& found, std::vector<Candidate>& candidates) {
  std::unordered_map<const LinkedStep*, Path> paths;
  for (const MarkedStep& mark : found.marks) {
    const Exchange* operation = context.of(*mark.step).operation;
    if (operation != nullptr && operation->answered != mark.step) paths[mark.step] = {0, true};
  }
  for (const LinkedStep& step : trace.steps) {
    if (paths.empty() || step.traced.number > found.last_step) break;
    const auto cause = paths.find(step.trigger);
    if (cause == paths.end() || cause->second.length > 2 * longest_direct_chain) continue;
    const Path path = cause->second.longer(is_worth_a_line(step) ? 1 : 0);
    paths[&step] = path;
    if (is_worth_a_line(step) && !context.of(step).is_repeat)
      candidates.push_back({{&step}, path, 0, true});
  }
}

std::vector<Candidate> nearest_candidates(const TraceIndex& trace, const RunContext& context,
                                          const ExplainedViolation& found) {
  CandidateSweep sweep(context);
  for (const MarkedStep& mark : found.marks) sweep.await(mark.step, {0, true});
  // A check that blames no step has looked at all nodes, and so may an author's check.
  const bool sees_all = !found.note.empty() || found.is_about_liveness() ||
                        (found.violation.notices && found.violation.notices->empty());
  const bool has_end = trace.find(found.last_step) != nullptr &&
                       (found.detected != nullptr || trace.complete) &&
                       !is_of_claim(found.violation.rule);
  for (const LinkedStep& step : trace.steps) {
    if (sees_all && has_end && !is_client(step.traced.node)) sweep.open(step, {1, true});
  }
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (step->traced.number <= found.last_step) sweep.visit(*step);
  }
  std::vector<Candidate> candidates = sweep.take();
  add_consequences(trace, context, found, candidates);
  std::ranges::stable_sort(candidates, {}, [](const Candidate& one) { return one.path.length; });
  candidates.resize(std::min(candidates.size(), most_candidates));
  return candidates;
}

// The quoted strings and long numbers in the violation and its marks.
std::set<std::string> named_values(const ExplainedViolation& found) {
  std::string text = found.violation.text;
  for (const MarkedStep& mark : found.marks) text += " " + mark.text;
  std::set<std::string> values;
  for (std::string_view rest = text_after(text, "=\""); !rest.empty();
       rest = text_after(rest, "=\"")) {
    for (std::string& word : split_words(rest.substr(0, rest.find('"')))) values.insert(word);
  }
  for (const MarkedStep& mark : found.marks) {
    for (std::string& word : split_words(mark.text)) {
      if (word.size() >= 3 && leading_number(word)) values.insert(word);
    }
  }
  return values;
}

// Adds to the cost of each candidate. A point doubles the length of the path that it may have.
class Appraiser {
 public:
  Appraiser(const RunContext& context, const ExplainedViolation& found)
      : context_(context), values_(named_values(found)) {}

  // REQUIRES: the candidates are in the order of their paths.
  void appraise(std::vector<Candidate>& candidates) {
    for (Candidate& one : candidates) {
      const LinkedStep& step = *one.steps.front();
      if (step.previous != nullptr)
        one.changes = state_changes(step.previous->state(), step.state());
      for (const StateChange& change : one.changes) falls_[change.field] += change.falls ? 1 : 0;
    }
    for (Candidate& one : candidates) appraise(one);
  }

 private:
  void appraise(Candidate& candidate) {
    constexpr std::size_t far = 24;  // beyond this, a longer path costs no more
    const LinkedStep& step = *candidate.steps.front();
    const StepContext& context = context_.of(step);
    const bool changes = !candidate.changes.empty() || step.traced.state.empty();
    std::string kind = step.traced.event + " " + step.traced.name + (acts(step) ? " acts" : "");
    for (const StateChange& change : candidate.changes) {
      if (!context_.is_routine(change.field))
        kind += " " + change.field + (change.removes ? "-" : "");
    }
    double oddity = (context.lost.empty() ? 0 : 0.5) + oddity_of_changes(candidate);
    if (changes && (context.is_late || context.is_duplicate || context.hears_lie)) oddity += 2;
    if (!changes && context.is_duplicate) candidate.cost += 4;
    // The receivers of one broadcast share a line, and count as one.
    auto& similar =
        seen_[kind + (oddity >= 1 ? " odd" : "") + (candidate.is_consequence ? " after" : "")];
    const std::size_t nearer = similar.try_emplace(step.traced.text, similar.size()).first->second;
    candidate.cost += std::log2(1.0 + static_cast<double>(std::min(candidate.path.length, far))) +
                      1.25 * static_cast<double>(nearer) + (nearer > 1 ? 1 : 0) - oddity -
                      (candidate.path.is_direct ? 2.5 : 0) - (is_last_write(candidate) ? 1.5 : 0);
  }

  // Whether no nearer step has changed one of its fields at its node.
  bool is_last_write(const Candidate& candidate) {
    bool is_last = false;
    for (const StateChange& change : candidate.changes) {
      const bool is_new =
          written_.emplace(candidate.steps.front()->traced.node, change.field).second;
      is_last = is_last || (is_new && !context_.is_routine(change.field));
    }
    return is_last;
  }

  [[nodiscard]] double oddity_of_changes(const Candidate& candidate) const {
    constexpr std::size_t few = 6;  // a countdown falls more often
    if (candidate.changes.empty()) return 0;
    const bool falls = std::ranges::any_of(candidate.changes, [&](const StateChange& change) {
      return change.falls && falls_.at(change.field) <= few;
    });
    const LinkedStep& step = *candidate.steps.front();
    const auto old = split_words(step.previous->traced.state), now = split_words(step.traced.state);
    bool loses = false, gains = false;
    for (const std::string& value : values_) {
      const bool had = std::ranges::count(old, value) > 0, has = std::ranges::count(now, value) > 0;
      loses = loses || (had && !has);
      gains = gains || (has && !had);
    }
    return (falls ? 1.5 : 0) + (loses ? 1.5 : 0) + (gains ? 1 : 0);
  }

  const RunContext& context_;
  std::set<std::string> values_;
  std::map<std::string, std::size_t> falls_;  // by field
  std::set<std::pair<NodeId, std::string>> written_;
  std::map<std::string, std::map<std::string_view, std::size_t>> seen_;  // events by kind of step
};

void add_operations(const TraceIndex& trace, const RunContext& context,
                    const ExplainedViolation& found, std::vector<StepGroup>& groups) {
  const bool is_short = context.operations().size() <= most_operations;
  const auto is_shown = [&](const Exchange* one) {
    return is_short || std::ranges::count(found.marks, one->requested, &MarkedStep::step) > 0 ||
           std::ranges::count(found.marks, one->answered, &MarkedStep::step) > 0;
  };
  for (const Exchange* one : context.operations()) {
    if (is_shown(one)) groups.push_back({one->requested});
  }
  // A node's first receipt of a client's request shares the operation's line.
  std::set<const Exchange*> received;
  for (const Exchange& attempt : trace.exchanges) {
    const Exchange* one = context.of(*attempt.requested).operation;
    if (one != nullptr && one != &attempt && is_shown(one) && received.insert(one).second)
      groups.push_back({attempt.requested});
  }
}

}  // namespace

std::vector<StepGroup> likely_causes(const TraceIndex& trace, const RunContext& context,
                                     const ExplainedViolation& found) {
  std::vector<Candidate> candidates = nearest_candidates(trace, context, found);
  Appraiser(context, found).appraise(candidates);
  std::erase_if(candidates, [](const Candidate& one) { return one.cost > highest_cost; });
  std::ranges::stable_sort(candidates, {}, &Candidate::cost);
  candidates.resize(std::min(candidates.size(), most_groups));

  std::vector<StepGroup> groups;
  if (found.marks.empty() && found.lies.empty() && candidates.empty()) return groups;
  add_operations(trace, context, found, groups);
  for (const MarkedStep& mark : found.marks) {
    StepGroup& quorum = groups.emplace_back(rest_of_quorum(*mark.step));
    quorum.insert(quorum.begin(), mark.step);
  }
  for (const Lie& lie : found.lies) groups.push_back({lie.step});
  for (Candidate& candidate : candidates) groups.push_back(std::move(candidate.steps));
  return groups;
}

}  // namespace lockstep::sim::diagnosis
