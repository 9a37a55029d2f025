// Edits of events through the JSON API (docs/reference/agenda_api.md), as commands. A field that a
// request omits keeps its value. These functions throw ApiError.
#pragma once

#include <optional>
#include <string>

#include "core/agenda/commands.hpp"
#include "node/services/agenda/fields.hpp"
#include "node/services/agenda/zones.hpp"

namespace lockstep::agenda {

[[nodiscard]] Fields event_fields(std::string_view body);

// Saves the event as it is, provided that nobody else has changed it.
[[nodiscard]] Save unchanged(const std::string& id, const Event& event);
// With `day`, the times and guests in the fields describe that occurrence, and the series follows.
[[nodiscard]] Save edit_series(const Fields& fields, const std::string& id, const Event& before,
                               Zones& zones, std::optional<Day> day = {});
[[nodiscard]] Save edit_occurrence(const Fields& fields, const std::string& id, const Event& before,
                                   Day day, Zones& zones);

// The guests of an occurrence who were invited by name, and not through a group; ascending.
[[nodiscard]] std::vector<std::string> people_at(const Event& event, const Changed* changed);

}  // namespace lockstep::agenda
