// Events as the JSON API shows them (docs/reference/agenda_api.md).
#pragma once

#include <string>
#include <vector>

#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/calendar.hpp"
#include "node/services/agenda/fields.hpp"

namespace lockstep::agenda {

// With `day`, the texts, times, room and guests are those of that occurrence.
[[nodiscard]] Json event_json(const std::string& id, const Event& event, std::optional<Day> day);
// A list, as text: a month may have thousands.
[[nodiscard]] std::string instances_text(const std::string& viewer,
                                         const std::vector<Shown>& shown);
[[nodiscard]] Json spans_json(const std::vector<Span>& spans);
[[nodiscard]] Json days_json(const std::vector<Day>& days);

}  // namespace lockstep::agenda
