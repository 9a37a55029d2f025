#include "sim/report/diagnosis/named_notices.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/report/diagnosis/value_tree.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_named_notices = 8;

struct EmittedNotice {
  const LinkedStep* step = nullptr;
  std::string_view text;
};

// Gives up at a gap in the trace, which may hide notices.
std::optional<EmittedNotice> find_notice(const TraceIndex& trace, std::uint64_t last_step,
                                         const NamedNotice& named) {
  std::uint64_t later = named.later;
  for (const LinkedStep* step = trace.find(last_step); step != nullptr;
       step = trace.find(step->traced.number - 1)) {
    const TracedStep& traced = step->traced;
    if (traced.node != named.node || traced.second_copy) continue;
    for (auto effect = traced.effects.rbegin(); effect != traced.effects.rend(); ++effect) {
      if (!effect->starts_with("notify ")) continue;
      const std::string_view text = text_after(*effect, " ");
      if (text.substr(0, text.find('{')) == named.type && later-- == 0)
        return EmittedNotice{step, text};
    }
  }
  return std::nullopt;
}

void add_sentence(std::string& text, std::string_view sentence) {
  text.append(text.empty() ? "" : " ").append(sentence);
}

}  // namespace

void mark_named_notices(const TraceIndex& trace, ExplainedViolation& found) {
  const auto named = found.violation.notices.value_or(std::vector<NamedNotice>());
  std::map<const LinkedStep*, std::string> texts;
  bool is_whole = true;
  for (std::size_t i = 0; i < named.size() && i < most_named_notices; ++i) {
    const auto notice = find_notice(trace, found.last_step, named[i]);
    if (notice)
      add_sentence(texts[notice->step], "Emits " + with_signatures_last(notice->text) + ".");
    is_whole = is_whole && notice.has_value();
  }
  if (found.detected == nullptr && !trace.complete && trace.find(found.last_step) == nullptr) {
    found.note = "No step is marked, because the trace is incomplete; see --trace-steps.";
    return;
  }
  std::string& remarks = found.detected != nullptr ? texts[found.detected] : found.note;
  add_sentence(remarks, found.detected != nullptr ? "The check fails after this step."
                                                  : "The check does not blame a single step.");
  if (!is_whole) add_sentence(remarks, "The trace lacks a notice that the check names.");
  if (named.size() > most_named_notices) {
    add_sentence(remarks, "Only the first " + std::to_string(most_named_notices) + " of " +
                              std::to_string(named.size()) + " named notices are marked.");
  }
  for (const auto& [step, text] : texts) found.marks.push_back({step, text, false});
}

}  // namespace lockstep::sim::diagnosis
