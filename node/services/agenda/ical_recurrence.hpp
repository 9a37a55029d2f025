// Expresses several RRULEs and RANGE=THISANDFUTURE in a plan, which has one rule and exceptions
// for single occurrences. The occurrences stay exactly those that RFC 5545 defines.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/agenda/event.hpp"
#include "node/services/agenda/ical_lines.hpp"

namespace lockstep::agenda {

// The time of a modified occurrence, and the component that has its other properties.
struct Override {
  Changed time;
  const Component* source = nullptr;  // null: the series
};
using Overrides = std::map<Day, Override>;  // by the id of the occurrence

// One object serves one file, and limits the work for that file. The functions throw ApiError.
class RecurrenceExpander {
 public:
  // The rule with the most occurrences becomes the plan's rule, and the others become added dates.
  void set_rules(Plan& plan, std::vector<Rule> rules);

  // Adds an override for each occurrence that follows one of `ranges` and has no override yet.
  // If the last range has too many occurrences for that, it becomes the series, and the earlier
  // occurrences get overrides instead. Returns the component that now describes the series.
  // REQUIRES: `ranges` is not empty, and the plan has no changed occurrences yet.
  const Component& apply_ranges(Plan& plan, const Component& series, const Overrides& ranges,
                                Overrides& overrides);

 private:
  [[nodiscard]] std::vector<Day> occurrences_of(const Plan& plan);  // in the order of time
  void set_occurrences(Plan& plan, const std::vector<Day>& ascending);

  std::int64_t days_left_ = 100'000'000;
};

}  // namespace lockstep::agenda
