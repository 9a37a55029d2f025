#include "sim/report/diagnosis/chain_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>
#include <variant>
#include <vector>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_crashes = 3;
constexpr std::size_t message_width = 160;

std::string chain_line(char mark, const std::string& number, Instant at, NodeId node,
                       std::string_view what) {
  return fmt::format("  {} {:>6} {:>8.3f} s  {} {}\n", mark, number, at.since_start().seconds(),
                     display_name(node), what);
}

std::string step_summary(const TracedStep& step) {
  const auto event = with_operation_number(step.text, is_client(step.node)).value_or(step.text);
  std::string summary =
      (step.second_copy ? "(second copy) " : "") + fitted(event.empty() ? step.event : event, 80);
  const auto lost = std::count_if(step.sent.begin(), step.sent.end(),
                                  [](const TracedSend& send) { return !send.lost.empty(); });
  if (lost > 0) summary += fmt::format(" (sent {}, {} lost)", step.sent.size(), lost);
  return summary;
}

std::string crash_summary(const NodeCrash& crash) {
  std::string summary = "crashed";
  if (!crash.unconfirmed.empty())
    summary += " while writing " + fitted(crash.unconfirmed.back(), 50);
  if (crash.last == nullptr || crash.restarted == nullptr) return summary;
  std::string lost;
  for (const auto& field : changed_fields(crash.last->traced.state, crash.restarted->traced.state))
    lost += fmt::format(" {}{}{}", field.name, field.name.empty() ? "" : "=", field.before);
  return lost.empty() ? summary : summary + "; the restart did not restore" + fitted(lost, 90);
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

std::string lies_text(const ExplainedViolation& found) {
  if (found.lies.empty()) return {};
  std::string result = "lies before the violation, nearest first:\n";
  for (const Lie& lie : found.lies) {
    const TracedStep& step = lie.step->traced;
    result += fmt::format("  ! step {}: {} {}\n", step.number, display_name(step.node), lie.text);
    if (!lie.original.empty())
      result += "      original: " + around_difference(lie.original, lie.sent) + "\n";
    if (!lie.sent.empty())
      result += "      sent:     " + around_difference(lie.sent, lie.original) + "\n";
  }
  if (found.lies_left_out == 0) return result;
  return result + fmt::format("  {} more left out; see \"Altered messages\" in the report\n",
                              found.lies_left_out);
}

}  // namespace

std::string chain_text(const TraceIndex& trace, const ExplainedViolation& found) {
  if (found.chain.empty()) return {};
  std::multimap<std::size_t, std::string> lines;
  std::string legend;
  std::size_t marked = 0;
  for (const LinkedStep* step : found.chain) {
    char letter = std::ranges::count(found.lies, step, &Lie::step) > 0 ? '!' : ' ';
    if (marked < found.marks.size() && found.marks[marked].step == step) {
      const MarkedStep& mark = found.marks[marked];
      letter = static_cast<char>('A' + marked++);
      legend += fmt::format("  {}{}: {}\n", letter, mark.inferred ? " (inferred)" : "",
                            fitted(mark.text, 200));
    }
    const TracedStep& traced = step->traced;
    lines.emplace(step->line, chain_line(letter, std::to_string(traced.number), traced.at,
                                         traced.node, step_summary(traced)));
  }
  for (auto crash = trace.crashes.rbegin(); crash != trace.crashes.rend(); ++crash) {
    const auto follows = [&](const LinkedStep* step) {
      return step->traced.node == crash->node && step->line > crash->line;
    };
    if (lines.size() == found.chain.size() + most_crashes) break;
    if (std::none_of(found.chain.begin(), found.chain.end(), follows)) continue;
    const Instant at = std::get<TracedFault>(trace.lines[crash->line]).at;
    lines.emplace(crash->line, chain_line(' ', "", at, crash->node, crash_summary(*crash)));
  }
  std::string result =
      fmt::format("steps before the violation of {}:\n", text::one_line(found.violation.rule));
  for (const auto& entry : lines) result += entry.second;
  return result + legend + (found.note.empty() ? "" : "  " + found.note + "\n") + lies_text(found);
}

}  // namespace lockstep::sim::diagnosis
