#include "sim/hosted/child/check_observations.hpp"

#include <fmt/format.h>

#include "core/text/one_line.hpp"
#include "sim/hosted/changing_checks.hpp"
#include "sim/hosted/child/answer.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::child {

std::string guard_member(const hosted::SessionOptions& options) {
  using Mode = hosted::CheckGuard::Mode;
  const hosted::CheckGuard& guard = options.guard;
  if (guard.mode == Mode::off || !options.checks || options.is_replay) return "";
  sim::Json member{{"effort", guard.effort}};
  if (guard.mode == Mode::undo) member["undo"] = guard.checks;
  return R"(,"guard":)" + member.dump();
}

void CheckObservations::read(const JsonTree& answer) {
  const auto line_at = [](const JsonTree& item, std::string_view key) {
    return text::one_line(need_text(item, key));
  };
  changes_.clear();
  for (const JsonTree& item : list_at(answer, "changes")) {
    allow_keys(item, {"check", "field", "only_fills_in"});
    changes_.push_back(
        {line_at(item, "check"), line_at(item, "field"), boolean_at(item, "only_fills_in", false)});
  }
  missing_notices_.clear();
  for (const JsonTree& item : list_at(answer, "missing_notices")) {
    allow_keys(item, {"type", "check"});
    missing_notices_.emplace_back(line_at(item, "type"), line_at(item, "check"));
  }
}

void CheckObservations::add_remarks(sim::Remarks& remarks) const {
  hosted::add_change_remarks(changes_, remarks);
  for (const auto& [type, check] : missing_notices_) {
    remarks.add(sim::notice_never_emitted,
                fmt::format("no node emitted the notice '{}', which the check '{}' reads; if it is "
                            "expected, look for a missing notify()",
                            type, check),
                type);
  }
}

}  // namespace lockstep::child
