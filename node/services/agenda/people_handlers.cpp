// The calls about people, sessions, rooms and groups.
#include <algorithm>
#include <map>

#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr Seconds session_time = 30 * one_day;

auto no_content(const Visiting& visit) {
  return [visit](const Done& /*done*/) { visit->answer({204}); };
}

// Nothing is cached of that person then.
void change(const Visiting& visit, const std::string& name, Wish wish, std::function<void()> then) {
  visit->house.cluster.command(name, std::move(wish), visit->fail,
                               [visit, name, next = std::move(then)](const Done& /*done*/) {
                                 visit->house.door.forget(name);
                                 next();
                               });
}

template <class Record>
void list_records(const Visiting& visit, std::string_view prefix, const char* field) {
  const auto all = std::make_shared<Json>(Json::array());
  const auto each = [all, prefix](Cluster::Items&& items) {
    for (const kv::Item& item : items)
      all->push_back({{"name", item.key.substr(prefix.size())},
                      {"title", record_in<Record>(item.key, item.value).title}});
  };
  visit->house.cluster.list(std::string(prefix), visit->fail, each, [visit, all, field] {
    visit->house.background.run(visit->who->name, visit->fail, [=] {
      return answering(visit, json_response(200, {{field, std::move(*all)}}));
    });
  });
}

// The person's groups, each with the titles of the groups inside it.
Json teams_json(const std::string& person, const Cluster::Items& items) {
  std::map<std::string, Team> teams;
  for (const kv::Item& item : items) {
    Team team = record_in<Team>(item.key, item.value);
    if (!team.members.empty()) teams.emplace(item.key.substr(teams_prefix.size()), std::move(team));
  }
  Json all = Json::array();
  const auto is_own = [&](const Member& one) { return one.person == person; };
  for (const auto& [name, team] : teams) {
    if (std::none_of(team.members.begin(), team.members.end(), is_own)) continue;
    Json& json = all.emplace_back(Json{{"name", name},
                                       {"title", team.title},
                                       {"hierarchy", team.has_hierarchy},
                                       {"groups", Json::array()},
                                       {"titles", Json::object()}});
    for (const std::string& inner : team.inner) {
      if (!teams.contains(inner)) continue;
      json["groups"].push_back(inner);
      json["titles"][inner] = teams.at(inner).title;
    }
    for (const Member& one : team.members)
      json["members"].push_back({{"person", one.person},
                                 {"role", one.leads ? "leader" : "member"},
                                 {"joined", one.has_joined}});
  }
  return {{"groups", std::move(all)}};
}

std::vector<std::string> addresses_of(const Visit& visit, const Fields& fields) {
  std::vector<std::string> addresses;
  for (const std::string& address : fields.texts("addresses")) {
    if (addresses.size() > 16) break;  // enough for the state machine to refuse the list
    if (addresses.emplace_back(lower(address)).ends_with("@" + lower(visit.house.config.domain)))
      throw malformed(cited(address) +
                      " is in agenda.domain, where each account already has the address of its "
                      "name; leave it out");
  }
  return addresses;
}

}  // namespace

void enrol(const Visiting& visit) {
  const Fields fields =
      Fields::of(visit->request.body, {"name", "password", "title", "zone", "addresses"});
  const std::string name = lower(fields.text("name"));
  const Person person{fields.text("title", name),
                      visit->house.zones.need(fields.text("zone", "UTC")).label,
                      {},
                      name + "~" + new_secret(),
                      {},
                      addresses_of(*visit, fields)};
  visit->house.passwords.hash(fields.text("password"), visit->fail,
                              [visit, name, person](std::string hash) {
                                Enrol wish{person};
                                wish.person.password = std::move(hash);
                                change(visit, name, std::move(wish), [visit, name] {
                                  visit->reply(201, {{"name", name}});
                                });
                              });
}

void list_people(const Visiting& visit) { list_records<Person>(visit, people_prefix, "users"); }
void list_rooms(const Visiting& visit) { list_records<Room>(visit, rooms_prefix, "rooms"); }
void list_teams(const Visiting& visit) {
  const auto all = std::make_shared<Cluster::Items>();
  const auto each = [all](Cluster::Items&& items) {
    for (kv::Item& item : items) all->push_back(std::move(item));
  };
  visit->house.cluster.list(std::string(teams_prefix), visit->fail, each, [visit, all] {
    visit->house.background.run(visit->who->name, visit->fail, [=] {
      return answering(visit, json_response(200, teams_json(visit->who->name, *all)));
    });
  });
}

// Nothing verifies an address, and its holder gets the invitations to it. People therefore set
// their own only where anyone may choose any name.
void set_addresses(const Visiting& visit) {
  const std::string name = lower(visit->names.at(0));
  if (visit->who && visit->who->name != name)
    throw trouble_of({Why::forbidden, name.substr(0, 80)});
  const Fields fields = Fields::of(visit->request.body, {"addresses"});
  if (!fields.has("addresses"))
    throw malformed(R"(send a list, as in {"addresses":["ana@example.org"]})");
  change(visit, name, SetAddresses{addresses_of(*visit, fields)},
         [visit] { visit->answer({204}); });
}

void dissolve_team(const Visiting& visit) {
  visit->command(Dissolve{visit->names.at(0)}, no_content(visit));
}

void set_password(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"password"});
  visit->house.passwords.hash(fields.text("password"), visit->fail, [visit](std::string hash) {
    change(visit, visit->names.at(0), ChangePerson{{{}, {}, std::move(hash)}},
           [visit] { visit->answer({204}); });
  });
}

void sign_in(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"name", "password"});
  visit->house.door.by_password(lower(fields.text("name")), fields.text("password"),
                                visit->request.peer, visit->fail, [visit](const Somebody& who) {
                                  const std::string token = who->name + "~" + new_secret();
                                  const Session session{digest_of(token), now() + session_time};
                                  change(visit, who->name, SignIn{who->person.password, session},
                                         [visit, who, token, session] {
                                           visit->reply(201, {{"name", who->name},
                                                              {"token", token},
                                                              {"ends", moment_text(session.ends)}});
                                         });
                                });
}

void sign_out(const Visiting& visit) {
  change(visit, visit->who->name, SignOut{digest_of(credentials_in(visit->request, "bearer"))},
         [visit] { visit->answer({204}); });
}

void show_self(const Visiting& visit) {
  const std::string key = usage_key(visit->who->name);
  visit->house.cluster.read(key, visit->fail, [visit, key](Cluster::Value&& value) {
    const Usage used = value ? record_in<Usage>(key, *value) : Usage{};
    const node::AgendaConfig& config = visit->house.config;
    const Known& who = *visit->who;
    visit->reply(200, {{"name", who.name},
                       {"title", who.person.title},
                       {"zone", who.person.zone},
                       {"address", who.name + "@" + config.domain},
                       {"addresses", who.person.addresses},
                       {"used", {{"events", used.events}, {"bytes", used.bytes}}},
                       {"quota", {{"events", config.quota_events}, {"bytes", config.quota_bytes}}},
                       {"subscription", "/calendar/" + who.person.secret + ".ics"},
                       {"caldav", "/dav/" + who.name + "/agenda/"}});
  });
}

void change_self(const Visiting& visit) {
  const Fields fields = Fields::of(
      visit->request.body, {"title", "zone", "password", "old_password", "new_subscription"});
  const std::string& name = visit->who->name;
  Person changes{fields.text("title", ""),
                 fields.has("zone") ? visit->house.zones.need(fields.text("zone")).label : "",
                 {}};
  if (fields.flag("new_subscription", false)) changes.secret = name + "~" + new_secret();
  const auto make = [visit, changes](std::string hash) {
    ChangePerson wish{changes};
    wish.changes.password = std::move(hash);
    change(visit, visit->who->name, std::move(wish), [visit] { visit->answer({204}); });
  };
  if (!fields.has("password")) return make("");
  // The session is good, so this is no reason to sign in again.
  const Fail wrong = [visit](const Trouble& trouble) {
    visit->fail(trouble.status == 401
                    ? Trouble(403, "wrong_password", "old_password is not your password")
                    : trouble);
  };
  visit->house.door.by_password(
      name, fields.text("old_password"), visit->request.peer, wrong,
      [visit, make, password = fields.text("password")](const Somebody& /*the_same*/) {
        visit->house.passwords.hash(password, visit->fail, make);
      });
}

void add_room(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"name", "title"});
  const std::string name = lower(fields.text("name"));
  change(visit, name, AddRoom{{fields.text("title", name)}}, [visit, name] {
    visit->reply(201, {{"name", name}});
  });
}

void found_team(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"name", "title", "hierarchy"});
  const std::string name = lower(fields.text("name"));
  visit->command(FoundTeam{name, fields.text("title", name), fields.flag("hierarchy", false)},
                 [visit, name](const Done& /*done*/) {
                   visit->reply(201, {{"name", name}});
                 });
}

void set_role(const Visiting& visit) {
  const std::string& body = visit->request.body;
  const std::string said =
      body.empty() ? "member" : Fields::of(body, {"role"}).text("role", "member");
  if (said != "member" && said != "leader") throw malformed("the role is member or leader");
  const Role role = visit->request.method == "DELETE" ? Role::none
                    : said == "leader"                ? Role::leader
                                                      : Role::member;
  visit->command(SetRole{visit->names.at(0), lower(visit->names.at(1)), role}, no_content(visit));
}

void nest_team(const Visiting& visit) {
  visit->command(Nest{visit->names.at(0), visit->names.at(1), visit->request.method == "PUT"},
                 no_content(visit));
}

}  // namespace lockstep::agenda
