#include "core/agenda/machine.hpp"

#include <set>

#include "core/agenda/booking.hpp"
#include "core/agenda/meetings.hpp"
#include "core/agenda/mistakes.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/people.hpp"
#include "core/agenda/removal.hpp"
#include "core/base/overloaded.hpp"

namespace lockstep::agenda {
namespace {

std::optional<Refusal> refusal_of(const Command& command) {
  if (!command.quota && needs_extension(command.wish))
    return Refusal{Why::malformed, "that is no command of this version"};
  if (!is_name(command.by)) return Refusal{Why::malformed, mistakes::name};
  if (!is_in_calendar(command.now))
    return Refusal{Why::malformed, "the clock of the coordinator is not in the years 1900 to 2199"};
  const auto is_good = [](const auto& wish) {
    if constexpr (requires { wish.id; }) return is_event_id(wish.id);
    return true;
  };
  if (std::visit(is_good, command.wish)) return std::nullopt;
  return Refusal{Why::malformed, "the name of an event has 1 to 200 bytes, and neither / nor ~"};
}

void add_keys(const Command& command, const Save& wish, std::set<std::string>& keys) {
  const std::string& uid = wish.plan.uid;
  const bool claims_uid = command.quota && !uid.empty() && uid.size() <= longest_uid;
  for (const std::string& person : wish.people) {
    if (!is_name(person) || wish.people.size() > most_guests) continue;
    keys.insert({feed_key(person), entry_key(person, wish.id)});
    if (claims_uid && uid != wish.id) keys.insert(uid_key(person, uid));
  }
  if (claims_uid) keys.insert(uid_key(command.by, uid));
  if (rooms_in(wish.plan).empty()) return;
  const auto made = event_of(wish.plan);
  if (!std::holds_alternative<Event>(made)) return;
  const std::vector<std::string> weeks = week_keys_for(std::get<Event>(made), command.now);
  if (weeks.size() <= most_weeks) keys.insert(weeks.begin(), weeks.end());
}

}  // namespace

std::pair<Outcome, Writes> perform(const Command& command, const Values& values) {
  if (auto refusal = refusal_of(command)) return {*std::move(refusal), Writes()};
  Desk desk(command, values);
  Outcome outcome = std::visit([&](const auto& wish) { return perform(desk, wish); }, command.wish);
  return std::move(desk).finish(std::move(outcome));
}

std::vector<std::string> first_keys(const Command& command) {
  if (refusal_of(command)) return {std::string(people_prefix)};
  const std::string& by = command.by;
  std::set<std::string> keys;
  const auto add_team = [&](const std::string& team) {
    keys.insert(team_key(is_name(team) ? team : ""));
  };
  std::visit(Overloaded{[&](const Enrol& /*wish*/) {
                          keys = {person_key(by), feed_key(by)};
                        },
                        [&](const AddRoom& /*wish*/) {
                          keys = {room_key(by), feed_key(by)};
                        },
                        [&](const Nest& wish) { add_team(wish.outer); },
                        [&](const auto& wish) {
                          if constexpr (requires { wish.team; }) {
                            add_team(wish.team);
                          } else if constexpr (requires { wish.id; }) {
                            const std::string organizer = organizer_of(wish.id);
                            keys = {feed_key(by), entry_key(by, wish.id), feed_key(organizer),
                                    entry_key(organizer, wish.id)};
                            if (command.quota && organizer == by) keys.insert(usage_key(by));
                          } else {
                            keys = {person_key(by)};
                          }
                        }},
             command.wish);
  if (const auto* save = std::get_if<Save>(&command.wish)) add_keys(command, *save, keys);
  return {keys.begin(), keys.end()};
}

}  // namespace lockstep::agenda
