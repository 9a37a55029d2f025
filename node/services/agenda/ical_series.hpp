// Groups the components of a file into events, and decides between versions of the same component.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/services/agenda/ical_lines.hpp"

namespace lockstep::agenda {

struct SeriesParts {
  std::string uid;
  const Component* series = nullptr;               // null if the file has only some occurrences
  std::vector<const Component*> occurrences = {};  // a later version comes after an earlier one
};

// Each component that is no event comes first, by itself. The events follow in the order of the
// file. Different events that share a UID get UIDs of their own.
// `splits_orphans` makes each occurrence without a series an event, as feature level 4 requires.
[[nodiscard]] std::vector<SeriesParts> series_in(const std::vector<Component>& file,
                                                 bool splits_orphans);
[[nodiscard]] std::optional<std::uint64_t> sequence_in(const Component& event);

}  // namespace lockstep::agenda
