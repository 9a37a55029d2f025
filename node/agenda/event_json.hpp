// Events as the JSON API takes and shows them (docs/reference/agenda_api.md).
#pragma once

#include <string>
#include <vector>

#include "node/agenda/calendar.hpp"
#include "node/agenda/fields.hpp"
#include "node/agenda/trouble.hpp"
#include "node/agenda/zones.hpp"

namespace lockstep::agenda {

[[nodiscard]] Fields event_fields(std::string_view body);
// What the fields do not say stays as it is in `before`. Throws Trouble.
[[nodiscard]] Save save_of(const Fields& fields, const std::string& id, const Event& before,
                           Zones& zones);

[[nodiscard]] Json event_json(const std::string& viewer, const std::string& id, const Event& event);
// A list, as text: a month may have thousands.
[[nodiscard]] std::string instances_text(const std::string& viewer,
                                         const std::vector<Shown>& shown);
[[nodiscard]] Json spans_json(const std::vector<Span>& spans);
[[nodiscard]] Json days_json(const std::vector<Day>& days);

}  // namespace lockstep::agenda
