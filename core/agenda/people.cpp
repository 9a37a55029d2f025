#include "core/agenda/people.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <utility>

#include "core/agenda/mistakes.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t longest_text = 256, most_addresses = 16;

std::optional<Refusal> refusal_of(std::initializer_list<std::string_view> texts) {
  const auto is_long = [](std::string_view text) { return text.size() > longest_text; };
  if (std::none_of(texts.begin(), texts.end(), is_long)) return std::nullopt;
  return Refusal{Why::malformed, "the title of a person, a room or a group has 256 bytes at most"};
}

// People and rooms have their names from one stock.
Outcome take_name(Desk& desk, const std::string& key, const auto& record, bool is_room) {
  const std::optional<Feed> known = desk.get<Feed>(feed_key(desk.asker()));
  if (known && !known->is_removed) return Refusal{Why::name_taken, desk.asker()};
  const std::uint64_t number = known ? known->number : 0;
  desk.put(feed_key(desk.asker()), Feed{is_room, number, number});
  desk.put(key, record);
  return Done{};
}

bool is_mail_address(const std::string& text) {
  const auto is_allowed = [](char c) {
    return static_cast<unsigned char>(c) > ' ' && (c < 'A' || c > 'Z') &&
           std::string_view("\"(),:;<>").find(c) == std::string_view::npos;
  };
  return text.size() <= longest_text && std::count(text.begin(), text.end(), '@') == 1 &&
         text.front() != '@' && text.back() != '@' &&
         std::all_of(text.begin(), text.end(), is_allowed);
}

std::optional<Refusal> claim_addresses(Desk& desk, const std::vector<std::string>& addresses) {
  if (addresses.size() > most_addresses)
    return Refusal{Why::too_many, "an account has at most 16 mail addresses"};
  for (const std::string& address : addresses) {
    if (!is_mail_address(address))
      return Refusal{Why::malformed, "write each mail address like ana@example.org"};
    const Claim own{desk.asker()};
    if (desk.get<Claim>(address_key(address)).value_or(own) != own)
      return Refusal{Why::address_taken, address};
    desk.put(address_key(address), own);
  }
  return std::nullopt;
}

Outcome change_person(Desk& desk, const auto& change) {
  std::optional<Person> person = desk.get<Person>(person_key(desk.asker()));
  if (!person) return Refusal{Why::no_person, desk.asker()};
  std::erase_if(person->sessions, [&](const Session& one) { return one.ends <= desk.now(); });
  if (!change(*person)) return Refusal{Why::forbidden, desk.asker()};
  desk.put(person_key(desk.asker()), *person);
  return Done{};
}

std::optional<Team> team_named(Desk& desk, const std::string& name) {
  std::optional<Team> team = is_name(name) ? desk.get<Team>(team_key(name)) : std::nullopt;
  return team && !team->members.empty() ? team : std::nullopt;
}

bool is_led_by(const Team& team, const std::string& person) {
  return std::any_of(team.members.begin(), team.members.end(), [&](const Member& one) {
    return one.person == person && one.leads && one.has_joined;
  });
}

using Teams = std::map<std::string, Team>;

// That one and all inside it, or more than most_teams of them.
Teams teams_from(Desk& desk, const std::string& outermost) {
  Teams found;
  for (std::vector<std::string> left{outermost}; !left.empty() && found.size() <= most_teams;) {
    const std::string name = std::move(left.back());
    left.pop_back();
    std::optional<Team> team = found.contains(name) ? std::nullopt : team_named(desk, name);
    if (!team) continue;
    left.insert(left.end(), team->inner.begin(), team->inner.end());
    found.emplace(name, *std::move(team));
  }
  return found;
}

Refusal too_many_teams() { return {Why::too_many, "a group has 64 groups in it at most"}; }

// Those that lie inside a team which that person leads with a hierarchy.
std::set<std::string> teams_under(const Teams& teams, const std::string& person) {
  std::vector<std::string> left;
  for (const auto& [name, team] : teams) {
    if (team.has_hierarchy && is_led_by(team, person))
      left.insert(left.end(), team.inner.begin(), team.inner.end());
  }
  std::set<std::string> under;
  while (!left.empty()) {
    const auto team = teams.find(left.back());
    left.pop_back();
    if (team != teams.end() && under.insert(team->first).second)
      left.insert(left.end(), team->second.inner.begin(), team->second.inner.end());
  }
  return under;
}

std::optional<Refusal> set_role(Desk& desk, const SetRole& wish, Team& team) {
  const auto member = std::find_if(team.members.begin(), team.members.end(),
                                   [&](const Member& one) { return one.person == wish.person; });
  const bool leads = is_led_by(team, desk.asker());
  if (!leads && (wish.person != desk.asker() || member == team.members.end()))
    return Refusal{Why::forbidden, wish.team};
  if (member == team.members.end()) {
    if (wish.role == Role::none) return std::nullopt;
    if (team.members.size() >= most_guests)
      return Refusal{Why::too_many, "a group has 500 members at most"};
    if (!is_name(wish.person) || desk.tell(wish.person, News::asked_to_join, wish.team) == 0)
      return Refusal{Why::no_person, wish.person};
    team.members.push_back({wish.person, wish.role == Role::leader});
  } else if (wish.role == Role::none) {
    team.members.erase(member);
  } else if (leads) {
    member->leads = wish.role == Role::leader;
  } else {
    member->has_joined = true;
  }
  return std::nullopt;
}

}  // namespace

Outcome perform(Desk& desk, const Enrol& wish) {
  Person person = wish.person;
  person.sessions.clear();
  if (auto no = refusal_of({person.title, person.zone, person.password, person.secret})) return *no;
  if (auto no = claim_addresses(desk, person.addresses)) return *no;
  return take_name(desk, person_key(desk.asker()), person, false);
}

Outcome perform(Desk& desk, const AddRoom& wish) {
  if (auto no = refusal_of({wish.room.title})) return *no;
  return take_name(desk, room_key(desk.asker()), wish.room, true);
}

Outcome perform(Desk& desk, const ChangePerson& wish) {
  const Person& given = wish.changes;
  if (auto no = refusal_of({given.title, given.zone, given.password, given.secret})) return *no;
  return change_person(desk, [&](Person& person) {
    for (const auto field : {&Person::title, &Person::zone, &Person::password, &Person::secret}) {
      if (!(given.*field).empty()) person.*field = given.*field;
    }
    if (!given.password.empty()) person.sessions.clear();
    return true;
  });
}

Outcome perform(Desk& desk, const SignIn& wish) {
  return change_person(desk, [&](Person& person) {
    if (person.sessions.size() >= most_sessions) person.sessions.erase(person.sessions.begin());
    person.sessions.push_back(wish.session);
    return person.password == wish.password;
  });
}

Outcome perform(Desk& desk, const SignOut& wish) {
  return change_person(desk, [&](Person& person) {
    std::erase_if(person.sessions, [&](const Session& one) { return one.hash == wish.hash; });
    return true;
  });
}

Outcome perform(Desk& desk, const FoundTeam& wish) {
  if (auto no = refusal_of({wish.title})) return *no;
  if (!is_name(wish.team)) return Refusal{Why::malformed, "that is no name for a group"};
  if (desk.is_extended() && desk.is_closed(desk.asker()))
    return Refusal{Why::no_person, desk.asker()};
  if (desk.get<Team>(team_key(wish.team))) return Refusal{Why::name_taken, wish.team};
  desk.put(team_key(wish.team), Team{wish.title, wish.has_hierarchy, {{desk.asker(), true, true}}});
  return Done{};
}

Outcome perform(Desk& desk, const SetRole& wish) {
  std::optional<Team> team = team_named(desk, wish.team);
  if (!team) return Refusal{Why::no_team, wish.team};
  if (auto no = set_role(desk, wish, *team)) return *no;
  const auto any = [&](const auto& is_so) {
    return std::any_of(team->members.begin(), team->members.end(), is_so);
  };
  if (!any([](const Member& one) { return one.has_joined; }))
    team = Team{};
  else if (!any([](const Member& one) { return one.has_joined && one.leads; }))
    return Refusal{Why::malformed, mistakes::last_leader};
  desk.put(team_key(wish.team), *team);
  return Done{};
}

Outcome perform(Desk& desk, const Nest& wish) {
  std::optional<Team> outer = team_named(desk, wish.outer);
  const std::optional<Team> inner = team_named(desk, wish.inner);
  if (!outer) return Refusal{Why::no_team, wish.outer};
  if (!inner && wish.is_inside) return Refusal{Why::no_team, wish.inner};
  const bool leads_outer = is_led_by(*outer, desk.asker());
  const bool leads_inner = inner && is_led_by(*inner, desk.asker());
  if (wish.is_inside ? !(leads_outer && leads_inner) : !(leads_outer || leads_inner))
    return Refusal{Why::forbidden, leads_outer ? wish.inner : wish.outer};
  std::erase(outer->inner, wish.inner);
  if (wish.is_inside) {
    const Teams inside = teams_from(desk, wish.inner);
    if (inside.contains(wish.outer)) return Refusal{Why::cycle, wish.outer};
    if (inside.size() + outer->inner.size() >= most_teams) return too_many_teams();
    outer->inner.push_back(wish.inner);
  }
  desk.put(team_key(wish.outer), *outer);
  return Done{};
}

Outcome perform(Desk& desk, const SetAddresses& wish) {
  std::optional<Person> person = desk.get<Person>(person_key(desk.asker()));
  if (!person) return Refusal{Why::no_person, desk.asker()};
  for (const std::string& address : person->addresses) desk.erase(address_key(address));
  if (auto no = claim_addresses(desk, wish.addresses)) return *no;
  person->addresses = wish.addresses;
  desk.put(person_key(desk.asker()), *person);
  return Done{};
}

Outcome perform(Desk& desk, const Dissolve& wish) {
  const std::optional<Team> team = team_named(desk, wish.team);
  if (!team) return Refusal{Why::no_team, wish.team};
  if (!is_led_by(*team, desk.asker())) return Refusal{Why::forbidden, wish.team};
  desk.put(team_key(wish.team), Team{});
  return Done{};
}

std::optional<Refusal> add_members(Desk& desk, const std::string& team,
                                   std::vector<Guest>& guests) {
  const Teams teams = teams_from(desk, team);
  if (teams.empty()) return Refusal{Why::no_team, team};
  if (teams.size() > most_teams) return too_many_teams();
  const std::set<std::string> under = teams_under(teams, desk.asker());
  bool is_member = false;
  for (const auto& [name, one] : teams) {
    const bool commands = one.has_hierarchy && is_led_by(one, desk.asker());
    for (const Member& member : one.members) {
      if (!member.has_joined) continue;
      is_member = is_member || member.person == desk.asker();
      guests.push_back(
          {member.person, Answer::open, team, under.contains(name) || (commands && !member.leads)});
    }
  }
  return is_member ? std::nullopt : std::optional(Refusal{Why::forbidden, team});
}

}  // namespace lockstep::agenda
