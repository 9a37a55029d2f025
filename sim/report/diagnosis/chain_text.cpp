#include "sim/report/diagnosis/chain_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/circumstances.hpp"
#include "sim/report/diagnosis/likely_causes.hpp"
#include "sim/report/diagnosis/step_context.hpp"
#include "sim/report/diagnosis/step_table.hpp"
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/report/diagnosis/value_tree.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t message_width = 160;
constexpr std::size_t longest_list = 7;

std::size_t count_lines(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

// If two long messages begin alike, their middle is left out, so that they show where they differ.
std::string around_difference(std::string_view own, std::string_view other) {
  constexpr std::size_t context = message_width / 4;
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(own, other).in1 - own.begin());
  if (std::max(own.size(), other.size()) <= message_width || common < 3 * context)
    return fitted(own, message_width);
  const std::size_t resumed = text::beginning_of(own, common - context).size();
  return fitted(own, context) + fitted(own.substr(resumed), message_width - context);
}

std::string lie_text(const Lie& lie) {
  std::string original = read_value(lie.original).text(), sent = read_value(lie.sent).text();
  if (original == sent) {  // the lie is in what read_value() leaves out
    original = with_signatures_last(lie.original);
    sent = with_signatures_last(lie.sent);
  }
  const TracedStep& step = lie.step->traced;
  std::string result =
      fmt::format("  ! step {}: {} {}\n", step.number, display_name(step.node), lie.text);
  if (!original.empty()) result += "      original: " + around_difference(original, sent) + "\n";
  if (!sent.empty()) result += "      sent:     " + around_difference(sent, original) + "\n";
  return result;
}

// A shortened list keeps the earliest lie, which may have begun a stall.
void keep_lies(ExplainedViolation& found, std::size_t most) {
  if (found.lies.size() <= most) return;
  const auto first =
      std::ranges::min_element(found.lies, {}, [](const Lie& lie) { return lie.step->line; });
  if (found.is_about_liveness() && first - found.lies.begin() >= static_cast<std::ptrdiff_t>(most))
    found.lies[most - 1] = *first;
  found.lies_left_out += found.lies.size() - most;
  found.lies.resize(most);
}

std::string lies_text(const ExplainedViolation& found) {
  if (found.lies.empty()) return {};
  std::string result = "lies before the violation, nearest first:\n";
  for (const Lie& lie : found.lies) result += lie_text(lie);
  if (found.lies_left_out == 0) return result;
  return result + fmt::format("  {} more left out; see \"Altered messages\" in the report\n",
                              found.lies_left_out);
}

std::string marks_text(const ExplainedViolation& found) {
  std::string result;
  char letter = 'A';
  for (const MarkedStep& mark : found.marks) {
    result += fmt::format("  {}{}: {}\n", letter++, mark.inferred ? " (inferred)" : "",
                          fitted(mark.text, 200));
  }
  return result + (found.note.empty() ? "" : "  " + found.note + "\n");
}

// The lists below the steps. Each keeps at least one entry.
std::string lists_text(const TraceIndex& trace, ExplainedViolation found, std::size_t most_lines) {
  std::string result;
  for (std::size_t most = longest_list; most > 0; --most) {
    keep_lies(found, most);
    result = lies_text(found) + lost_messages_text(trace, found, most) +
             notices_text(trace, found, most) + states_text(trace, found, most + 2);
    if (count_lines(result) <= most_lines) break;
  }
  return result;
}

std::size_t operations_left_out(const RunContext& context, const StepTable& table) {
  return static_cast<std::size_t>(std::ranges::count_if(
      context.operations(), [&](const Exchange* one) { return !table.has(*one->requested); }));
}

}  // namespace

ChainText chain_text(const TraceIndex& trace, const ExplainedViolation& found,
                     std::size_t most_lines) {
  const auto lines_beside = [&](std::size_t taken) {
    return most_lines - std::min(most_lines, taken);
  };
  const RunContext context(trace, found.last_step);
  const std::string marks = marks_text(found);
  // The lists get a third of the lines, and those that the steps do not need.
  const std::size_t room =
      lines_beside(1 + count_lines(marks) + count_lines(lists_text(trace, found, most_lines / 3)));
  StepTable table(trace, context, found);
  for (const MarkedStep& mark : found.marks) table.add({mark.step}, trace.lines.size());
  for (const StepGroup& group : likely_causes(trace, context, found)) {
    const bool needs_remark = operations_left_out(context, table) > 0;
    table.add(group, room - (needs_remark && room > 0 ? 1 : 0));
  }
  const std::string steps = table.text();
  if (steps.empty()) return {lists_text(trace, found, most_lines), context.operations().empty()};
  std::string result =
      fmt::format("steps before the violation of {}:\n", text::one_line(found.violation.rule));
  result += steps + marks;
  const std::size_t left_out = operations_left_out(context, table);
  if (left_out > 0) {
    result += fmt::format("  The steps show {} of the {} operations.\n",
                          context.operations().size() - left_out, context.operations().size());
  }
  return {result + lists_text(trace, found, lines_beside(count_lines(result))), left_out == 0};
}

}  // namespace lockstep::sim::diagnosis
