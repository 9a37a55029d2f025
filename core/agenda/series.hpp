// Edits of a whole series that preserve its exceptions: cutting it in two, and moving it.
#pragma once

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

// The occurrences that originally start before `cut`, and those from `cut` on.
// REQUIRES: the event is sound, and that part has an occurrence.
[[nodiscard]] Plan part_before(const Event& event, Wall cut);
[[nodiscard]] Plan part_from(const Event& event, Wall cut);

// `plan` is a copy of `before` with another start, length or rule. This adapts an unchanged rule to
// the new start, and carries the added, excluded and changed occurrences along. Returns false if
// the rule has no obvious counterpart at the new start. A new start on one of the rule's own days
// only changes where the series begins, unless `shifts_all`. REQUIRES: neither rule has a flaw.
[[nodiscard]] bool move_series(const Plan& before, Plan& plan, bool shifts_all);

}  // namespace lockstep::agenda
