#include "sim/report/diagnosis/step_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "sim/report/diagnosis/quorums.hpp"
#include "sim/report/diagnosis/step_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_crashes = 4;
constexpr Duration longest_row = milliseconds(10);

using Steps = std::vector<const LinkedStep*>;

bool depends_on(const Steps& later, const Steps& earlier) {
  for (const LinkedStep* step : later) {
    for (const LinkedStep* other : earlier) {
      const LinkedStep* sender = step->trigger;
      if (step->traced.node == other->traced.node) return true;
      if (sender != nullptr && sender->traced.node == other->traced.node &&
          sender->line >= other->line)
        return true;
    }
  }
  return false;
}

// Moves each row down into the next row that it `joins`, unless a row between depends on it.
template <class Joins>
void merge_rows(std::vector<Steps>& rows, const std::vector<const NodeCrash*>& crashes,
                const Joins& joins) {
  for (std::size_t i = 0; i < rows.size(); ++i) {
    for (std::size_t k = i + 1; k < rows.size(); ++k) {
      const LinkedStep &first = *rows[i].front(), &last = *rows[k].back();
      const auto is_between = [&](const NodeCrash* crash) {
        return crash->line > first.line && crash->line < last.line;
      };
      if (last.traced.at - first.traced.at > longest_row ||
          std::ranges::any_of(crashes, is_between))
        break;
      if (joins(rows[i], rows[k])) {
        rows[k].insert(rows[k].begin(), rows[i].begin(), rows[i].end());
        rows[i].clear();
        break;
      }
      if (depends_on(rows[k], rows[i])) break;
    }
  }
  std::erase_if(rows, [](const Steps& row) { return row.empty(); });
}

// The steps of a row in which several nodes have done the same, for one of those nodes.
Steps steps_of_one_node(const Steps& row) {
  Steps own = row;
  std::erase_if(own, [&](const LinkedStep* step) {
    return step->traced.node != row.back()->traced.node && !is_client(step->traced.node);
  });
  return own;
}

std::string table_line(char letter, const std::string& number, Instant at, std::string_view who,
                       std::string_view what) {
  return fmt::format("  {} {:>6} {:>8.3f} s  {} {}\n", letter, number, at.since_start().seconds(),
                     who, what);
}

}  // namespace

void StepTable::add(const StepGroup& group, std::size_t most_lines) {
  std::vector<std::size_t> added;
  for (const LinkedStep* step : group) {
    if (steps_.emplace(step->line, step).second) added.push_back(step->line);
    if (step != group.front() && collected_.insert(step).second) descriptions_.erase({step});
  }
  if (added.empty() || rows().size() + crashes().size() <= most_lines) return;
  for (const std::size_t line : added) steps_.erase(line);
}

std::string StepTable::text() const {
  std::map<std::size_t, std::string> lines;
  for (const Row& row : rows()) {
    std::set<NodeId> nodes;
    for (const LinkedStep* step : row) nodes.insert(step->traced.node);
    if (is_client(row.front()->traced.node)) nodes = {row.front()->traced.node};
    const LinkedStep& last = *row.back();
    lines[last.line] =
        table_line(letter_of(last), std::to_string(last.traced.number), last.traced.at,
                   names_text({nodes.begin(), nodes.end()}), description(row));
  }
  for (const NodeCrash* crash : crashes()) {
    const Instant at = std::get<TracedFault>(trace_.lines[crash->line]).at;
    lines[crash->line].insert(
        0, table_line(' ', "", at, names_text({crash->node}), crash_text(*crash)));
  }
  std::string result;
  for (const auto& entry : lines) result += entry.second;
  return result;
}

std::vector<StepTable::Row> StepTable::rows() const {
  std::vector<Row> rows;
  rows.reserve(steps_.size());
  for (const auto& entry : steps_) rows.push_back({entry.second});
  const std::vector<const NodeCrash*> barriers = crashes();
  merge_rows(rows, barriers, [&](const Row& a, const Row& b) { return continues(a, b); });
  merge_rows(rows, barriers, [&](const Row& a, const Row& b) { return is_alike(a, b); });
  return rows;
}

std::vector<const NodeCrash*> StepTable::crashes() const {
  std::vector<const NodeCrash*> shown;
  for (auto crash = trace_.crashes.rbegin(); crash != trace_.crashes.rend(); ++crash) {
    const auto is_of_node = [&](const auto& entry) {
      return entry.second->traced.node == crash->node;
    };
    if (shown.size() == most_crashes) break;
    if (std::any_of(steps_.upper_bound(crash->line), steps_.end(), is_of_node))
      shown.push_back(&*crash);
  }
  return shown;
}

char StepTable::letter_of(const LinkedStep& step) const {
  const auto mark = std::ranges::find(found_.marks, &step, &MarkedStep::step);
  if (mark != found_.marks.end()) return static_cast<char>('A' + (mark - found_.marks.begin()));
  return std::ranges::count(found_.lies, &step, &Lie::step) > 0 ? '!' : ' ';
}

// A client's request and its receipt, or one node's receipts of the same message.
bool StepTable::continues(const Row& earlier, const Row& later) const {
  const LinkedStep &first = *earlier.back(), &second = *later.front();
  const StepContext &a = context_.of(first), &b = context_.of(second);
  if (letter_of(first) != ' ') return false;
  if (is_client(first.traced.node))
    return a.operation != nullptr && a.operation == b.operation && letter_of(second) == ' ';
  const auto message = [&](const LinkedStep& step) -> const std::string& {
    const auto [known, is_new] = messages_.try_emplace(&step);
    if (is_new) known->second = message_of(step).text() + delivery_text(step, context_.of(step));
    return known->second;
  };
  return first.traced.node == second.traced.node &&
         first.traced.second_copy == second.traced.second_copy && first.traced.from != nobody &&
         second.traced.from != nobody && !acts(first) && message(first) == message(second);
}

// Several nodes do the same, with the same result.
bool StepTable::is_alike(const Row& earlier, const Row& later) const {
  const LinkedStep &first = *earlier.back(), &second = *later.back();
  return first.traced.name == second.traced.name && letter_of(first) == ' ' &&
         letter_of(second) == ' ' && context_.of(first).operation == nullptr &&
         !depends_on(later, earlier) && description(earlier) == description(later);
}

const std::string& StepTable::description(const Row& row) const {
  const auto [known, is_new] = descriptions_.try_emplace(steps_of_one_node(row));
  if (is_new)
    known->second = steps_text(known->first, context_, found_, collected_.contains(row.back()));
  return known->second;
}

}  // namespace lockstep::sim::diagnosis
