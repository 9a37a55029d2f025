// How the steps of a sharded member's groups are stored among the steps of its store.
//
// Both state machines share one journal, and with it one order and one size limit. An event of the
// groups begins with a marker byte that no event of the store begins with.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/groups/config.hpp"

namespace lockstep::journal {

enum class GroupsMarker : char {
  start = 'S',   // followed by a GroupsSetup and the first event
  event = 'G',   // followed by the event
  omitted = 'O'  // the event was too large for the journal
};

// Returns nothing for an event of the store.
[[nodiscard]] constexpr std::optional<GroupsMarker> groups_marker_of(std::string_view event) {
  for (const auto marker : {GroupsMarker::start, GroupsMarker::event, GroupsMarker::omitted}) {
    if (event.starts_with(static_cast<char>(marker))) return marker;
  }
  return std::nullopt;
}

// The arguments with which the groups::Node was constructed.
struct GroupsSetup {
  groups::Config config;
  std::uint64_t seed = 0;
};

[[nodiscard]] std::string encode_groups_setup(const GroupsSetup& setup);
// Removes the setup from the front of `bytes`. Returns nothing unless the setup is valid.
[[nodiscard]] std::optional<GroupsSetup> take_groups_setup(std::string_view& bytes);

}  // namespace lockstep::journal
