#include "node/services/agenda/api_error.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/agenda/mistakes.hpp"
#include "node/services/agenda/times.hpp"

namespace lockstep::agenda {

static std::string_view mistake_of(const Refusal& refusal) {
  constexpr std::pair<std::string_view, std::string_view> codes[] = {
      {mistakes::name, "bad_name"},         {mistakes::early_end, "bad_end"},
      {mistakes::long_event, "bad_length"}, {mistakes::long_series, "bad_length"},
      {mistakes::booking, "bad_booking"},   {mistakes::last_leader, "bad_leaving"}};
  for (const auto& [about, code] : codes) {
    if (refusal.about == about) return code;
  }
  return {};
}

ApiError api_error_of(const Refusal& refusal) {
  const auto said = [&](unsigned status, const char* text) {
    ApiError error(status, name_of(refusal.why), fmt::format(fmt::runtime(text), refusal.about));
    if (refusal.why != Why::too_many) error.about = refusal.about;
    return error;
  };
  switch (refusal.why) {
    case Why::malformed: return malformed(refusal.about, mistake_of(refusal));
    case Why::too_many: return said(422, "{}");
    case Why::no_person: return said(404, "there is no person '{}'; GET /users lists them");
    case Why::no_room: return said(404, "there is no room '{}'; GET /rooms lists them");
    case Why::no_team: return said(404, "there is no group '{}'; GET /groups lists them");
    case Why::no_event: return said(404, "your calendar has no event '{}'; it may be cancelled");
    case Why::name_taken: return said(409, "the name '{}' is taken; choose another one");
    case Why::forbidden:
      return said(403, "you may not do that to '{}'; ask who leads or organizes it");
    case Why::cycle:
      return said(409, "'{}' would be inside itself; take it out of the other first");
    case Why::outdated: return said(412, "'{}' has changed meanwhile; look at it again");
    case Why::room_taken:
      return {409, name_of(refusal.why),
              fmt::format("the room '{}' is taken from {} to {}; choose another time or room",
                          refusal.about, moment_text(refusal.span.start),
                          moment_text(refusal.span.end))};
    case Why::over_quota:
      return said(507,
                  "your calendar would exceed its quota of {}; delete events, or ask an admin to "
                  "raise the quota");
    case Why::uid_taken: return said(409, "the event '{}' already has that UID; change that event");
    case Why::address_taken:
      return said(409, "the address '{}' belongs to another account; remove it there first");
    case Why::damaged: break;
  }
  return said(500, "the key '{}' holds no record of the agenda; an admin can restore or delete it");
}

ApiError unavailable() {
  return {503, "unavailable",
          "the cluster did not answer in time, and the change may still take effect; it is safe to "
          "retry"};
}

}  // namespace lockstep::agenda
