#include "sim/protocols/groups/meetings.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/agenda/procedure.hpp"
#include "core/base/random.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::sim::sharded {
namespace {

constexpr agenda::Moment first_hour = agenda::day_of({2030, 1, 7}) * agenda::one_day;
constexpr std::uint64_t wishes_a_room = 3;  // for each hour
constexpr std::uint32_t days_of_series = 3;
constexpr RemarkKind invalid_hour{"invalid_hour"};

// All over the alphabet, by which calendars are spread.
std::string name_for(const char* kind, std::uint64_t number) {
  return static_cast<char>('a' + number * 7 % 26) + (kind + std::to_string(number));
}

// What the names in a meeting begin with. Both are empty without teams.
struct Prefixes {
  std::string of_host, of_guests;
};

Prefixes choose_teams(const Teams& teams, Random& random) {
  if (teams.count == 0) return {};
  const std::uint64_t host = random.below(teams.count);
  const std::uint64_t offset = random.chance(teams.across) ? 1 + random.below(teams.count - 1) : 0;
  return {team_prefix(host), team_prefix((host + offset) % teams.count)};
}

bool is_drawn(const std::string& key) {
  return key.size() > 1 && key.find_first_not_of("k0123456789") == std::string::npos;
}

// Three days: the second differs in its title, room and guests, and the first may be cancelled.
void make_series(agenda::Save& save, Random& random, std::string room, const std::string& visitor) {
  agenda::Plan& plan = save.plan;
  plan.rule = agenda::Rule{.frequency = agenda::Frequency::daily, .count = days_of_series};
  plan.wording.title = "title of the series";
  if (random.below(2) == 0) plan.room.clear();
  const agenda::Day day = plan.start.day() + 1;
  agenda::Changed second{
      day, plan.start.on(day), plan.length, {"title of one day"}, std::move(room)};
  if (std::count(save.people.begin(), save.people.end(), visitor) != 0)
    second.uninvited = {visitor};
  else if (visitor != agenda::organizer_of(save.id))
    second.invited = {visitor};
  if (random.below(2) == 0)
    plan.changed.push_back({.day = day - 1,
                            .start = plan.start,
                            .length = plan.length,
                            .wording = plan.wording,
                            .is_cancelled = true});
  plan.changed.push_back(std::move(second));
}

// Single meetings use the commands of feature level 4, so that both kinds compete for rooms.
agenda::Command command_for(const std::string& person, agenda::Wish wish) {
  agenda::Command command{first_hour, person, std::move(wish)};
  if (agenda::needs_extension(command.wish)) command.quota = agenda::Usage{UINT32_MAX, UINT32_MAX};
  return command;
}

}  // namespace

void warn_of_invalid_hours(const Workload& workload, Remarks& remarks) {
  for (const Operation& operation : workload.script) {
    if (operation.verb != "meet" || is_drawn(operation.key)) continue;
    const char* const end = operation.value.data() + operation.value.size();
    std::uint32_t hour = 0;
    const auto [rest, error] = std::from_chars(operation.value.data(), end, hour);
    if (error == std::errc() && rest == end) continue;
    remarks.add(invalid_hour, "workload.script: " + in_quotes(operation.value) +
                                  " is no hour, so 'meet' asked for hour " + std::to_string(hour) +
                                  "; write a whole number, such as \"9\"");
  }
}

Meetings::Call Meetings::begin(const store::Wish& wish) {
  Random random(wish.id);
  std::string organizer = wish.key;
  agenda::Save save;
  save.plan.length = 3600;
  save.plan.room = name_for("-room", 0);
  std::uint32_t hour = 0;
  const Prefixes team = choose_teams(teams_, random);
  const auto some_guest = [&] { return team.of_guests + name_for("", random.below(people_)); };
  const auto some_room = [&] { return team.of_host + name_for("-room", random.below(rooms_)); };
  if (is_drawn(wish.key)) {
    organizer = team.of_host + name_for("", random.below(people_));
    save.people = {some_guest(), some_guest()};
    save.people.erase(std::unique(save.people.begin(), save.people.end()), save.people.end());
    std::erase(save.people, organizer);
    save.plan.room = some_room();
    const std::uint64_t all_rooms = std::uint64_t{rooms_} * std::max(teams_.count, 1U);
    hour = static_cast<std::uint32_t>(wish.id / (wishes_a_room * all_rooms));
    // Earlier series would fill the next days, and a fast cluster would refuse a larger share.
    if (teams_.count > 0) hour += hour / 24 * 24 * (days_of_series - 1);
  } else {
    std::from_chars(wish.value.data(), wish.value.data() + wish.value.size(), hour);
  }
  save.id = agenda::event_id(organizer, std::to_string(wish.id));
  save.plan.start = {first_hour + hour * save.plan.length};
  if (is_drawn(wish.key) && random.below(2) == 0) {
    std::string room = some_room();
    make_series(save, random, std::move(room), some_guest());
  }

  Story& story = stories_[wish.id] = {{command_for(organizer, std::move(save))}};
  if (held_.empty()) return ask(story);
  const agenda::Save& earlier = held_[random.below(held_.size())];
  const std::string host = agenda::organizer_of(earlier.id);
  story.steps.emplace_back(agenda::entry_key(host, earlier.id));
  const std::uint64_t whose = random.below(earlier.people.size() + 1);
  story.steps.emplace_back(agenda::feed_key(whose == 0 ? host : earlier.people[whose - 1]));
  return ask(story);
}

Meetings::Call Meetings::ask(Story& story) {
  if (const auto* key = std::get_if<std::string>(&story.steps.front()))
    story.asked = kv::Range{{*key}};
  else
    story.asked = agenda::procedure_of(std::get<agenda::Command>(story.steps.front()));
  return {++calls_, {.action = story.asked}};
}

void Meetings::go_on(Story& story, const agenda::Outcome& outcome) {
  using enum agenda::Why;
  const auto* const no = std::get_if<agenda::Refusal>(&outcome);
  if (no != nullptr && (no->why == no_person || no->why == no_room)) {
    const auto wish = no->why == no_room ? agenda::Wish(agenda::AddRoom{}) : agenda::Enrol{};
    story.steps.emplace_front(agenda::Command{first_hour, no->about, wish});
    return;
  }
  const auto done = std::get<agenda::Command>(std::move(story.steps.front()));
  story.steps.pop_front();
  const auto* const save = std::get_if<agenda::Save>(&done.wish);
  if (save == nullptr || no != nullptr) return;
  held_.push_back(*save);
  for (const std::string& guest : save->people) {
    const auto answer = static_cast<agenda::Answer>(1 + (held_.size() + guest.size()) % 3);
    const agenda::Respond to_first_day{.id = save->id,
                                       .responses = {{save->plan.start.day(), answer}}};
    story.steps.emplace_front(command_for(
        guest, save->plan.rule ? agenda::Wish(to_first_day) : agenda::Reply{save->id, answer}));
  }
}

std::optional<Meetings::Call> Meetings::next(std::uint64_t wish, const kv::ClientReply& reply) {
  Story& story = stories_.at(wish);
  const auto* const finished = std::get_if<kv::Finished>(&reply);
  const kv::Result* const result = finished != nullptr ? &finished->result : nullptr;
  const auto* const committed = std::get_if<kv::Committed>(result);
  const auto outcome = committed != nullptr ? agenda::outcome_in(*committed) : std::nullopt;
  if (std::get_if<kv::Page>(result) != nullptr) {
    story.steps.pop_front();
  } else if (!outcome) {
    story.steps.clear();
  } else if (const auto* needs = std::get_if<agenda::Needs>(&*outcome)) {
    if (agenda::widen(std::get<kv::Procedure>(story.asked), *needs))
      return Call{++calls_, {.action = story.asked}};
    story.steps.clear();
  } else {
    go_on(story, *outcome);
  }
  if (!story.steps.empty()) return ask(story);
  stories_.erase(wish);
  return std::nullopt;
}

}  // namespace lockstep::sim::sharded
