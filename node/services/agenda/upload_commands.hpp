// The command that an uploaded event asks for. These functions throw ApiError.
#pragma once

#include <string>

#include "core/agenda/commands.hpp"
#include "node/services/agenda/ical_read.hpp"

namespace lockstep::agenda {

// For the organizer. `before` is the stored event, or null.
[[nodiscard]] Save save_of(Upload upload, const std::string& id, const Event* before);
// An import of single occurrences updates them in the stored series, unless they are outdated.
[[nodiscard]] Save merged_into(const Event& series, const Save& occurrences);
// For a guest, whose client sends the whole invitation back.
[[nodiscard]] Respond response_of(const Upload& upload, const std::string& id, const Event& view,
                                  const Guest& guest);

}  // namespace lockstep::agenda
