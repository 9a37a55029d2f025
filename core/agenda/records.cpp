#include "core/agenda/records.hpp"

#include <algorithm>

#include "core/base/sha256.hpp"

namespace lockstep::agenda {
namespace {

std::string calendar_key(std::string_view owner, std::string_view part, std::string_view rest) {
  return std::string(calendars_prefix).append(owner).append(part).append(rest);
}

}  // namespace

bool is_name(std::string_view text) {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  return !text.empty() && text.size() <= 40 && is_letter(text.front()) &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return is_letter(c) || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
         });
}

bool is_event_id(std::string_view text) {
  const std::size_t tilde = text.find('~');
  if (tilde == std::string_view::npos || !is_name(text.substr(0, tilde))) return false;
  const std::string_view name = text.substr(tilde + 1);
  return !name.empty() && name.size() <= 200 && std::none_of(name.begin(), name.end(), [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7f' || c == '/' || c == '~';
  });
}

std::string person_key(std::string_view person) {
  return std::string(people_prefix).append(person);
}
std::string room_key(std::string_view room) { return std::string(rooms_prefix).append(room); }
std::string team_key(std::string_view team) { return std::string(teams_prefix).append(team); }
std::string feed_key(std::string_view owner) { return calendar_key(owner, "/feed", ""); }

std::string entry_key(std::string_view person, std::string_view id) {
  return calendar_key(person, "/entry/", id);
}

std::string week_key(std::string_view room, std::int64_t week) {
  return calendar_key(room, "/week/", std::to_string(week));
}

std::string address_key(std::string_view address) {
  return std::string(addresses_prefix).append(address);
}
std::string uid_key(std::string_view person, std::string_view uid) {
  return calendar_key(person, "/uid/", sha256(uid).hex().substr(0, 32));
}
std::string usage_key(std::string_view person) { return calendar_key(person, "/usage", ""); }

}  // namespace lockstep::agenda
