// The calls about people, sessions, rooms and groups.
#include <algorithm>
#include <map>

#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr Seconds session_time = 30 * one_day;

auto no_content(const SharedContext& context) {
  return [context](const Done& /*done*/) { context->answer({204}); };
}

// Nothing is cached of that person then.
void change(const SharedContext& context, const std::string& name, Wish wish,
            std::function<void()> then) {
  context->house.cluster.command(name, std::move(wish), context->fail,
                                 [context, name, next = std::move(then)](const Done& /*done*/) {
                                   context->house.authenticator.forget(name);
                                   next();
                                 });
}

template <class Record>
void list_records(const SharedContext& context, std::string_view prefix, const char* field) {
  const auto all = std::make_shared<Json>(Json::array());
  const auto each = [all, prefix](Cluster::Items&& items) {
    for (const kv::Item& item : items)
      all->push_back({{"name", item.key.substr(prefix.size())},
                      {"title", record_in<Record>(item.key, item.value).title}});
  };
  context->house.cluster.list(std::string(prefix), context->fail, each, [context, all, field] {
    context->house.background.run(context->who->name, context->fail, [=] {
      return answering(context, json_response(200, {{field, std::move(*all)}}));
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

std::vector<std::string> addresses_of(const RequestContext& context, const Fields& fields) {
  std::vector<std::string> addresses;
  for (const std::string& address : fields.texts("addresses")) {
    if (addresses.size() > 16) break;  // enough for the state machine to refuse the list
    if (addresses.emplace_back(lower(address)).ends_with("@" + lower(context.house.config.domain)))
      throw malformed(cited(address) +
                      " is in agenda.domain, where each account already has the address of its "
                      "name; leave it out");
  }
  return addresses;
}

}  // namespace

void enrol(const SharedContext& context) {
  const Fields fields =
      Fields::of(context->request.body, {"name", "password", "title", "zone", "addresses"});
  const std::string name = lower(fields.text("name"));
  const Person person{fields.text("title", name),
                      context->house.zones.need(fields.text("zone", "UTC")).label,
                      {},
                      name + "~" + new_secret(),
                      {},
                      addresses_of(*context, fields)};
  context->house.passwords.hash(fields.text("password"), context->fail,
                                [context, name, person](std::string hash) {
                                  Enrol wish{person};
                                  wish.person.password = std::move(hash);
                                  change(context, name, std::move(wish), [context, name] {
                                    context->reply(201, {{"name", name}});
                                  });
                                });
}

void list_people(const SharedContext& context) {
  list_records<Person>(context, people_prefix, "users");
}
void list_rooms(const SharedContext& context) {
  list_records<Room>(context, rooms_prefix, "rooms");
}
void list_teams(const SharedContext& context) {
  const auto all = std::make_shared<Cluster::Items>();
  const auto each = [all](Cluster::Items&& items) {
    for (kv::Item& item : items) all->push_back(std::move(item));
  };
  context->house.cluster.list(std::string(teams_prefix), context->fail, each, [context, all] {
    context->house.background.run(context->who->name, context->fail, [=] {
      return answering(context, json_response(200, teams_json(context->who->name, *all)));
    });
  });
}

// Nothing verifies an address, and its holder gets the invitations to it. People therefore set
// their own only where anyone may choose any name.
void set_addresses(const SharedContext& context) {
  const std::string name = lower(context->names.at(0));
  if (context->who && context->who->name != name)
    throw api_error_of({Why::forbidden, name.substr(0, 80)});
  const Fields fields = Fields::of(context->request.body, {"addresses"});
  if (!fields.has("addresses"))
    throw malformed(R"(send a list, as in {"addresses":["ana@example.org"]})");
  change(context, name, SetAddresses{addresses_of(*context, fields)},
         [context] { context->answer({204}); });
}

void dissolve_team(const SharedContext& context) {
  context->command(Dissolve{context->names.at(0)}, no_content(context));
}

void set_password(const SharedContext& context) {
  const Fields fields = Fields::of(context->request.body, {"password"});
  context->house.passwords.hash(
      fields.text("password"), context->fail, [context](std::string hash) {
        change(context, context->names.at(0), ChangePerson{{{}, {}, std::move(hash)}},
               [context] { context->answer({204}); });
      });
}

void sign_in(const SharedContext& context) {
  const Fields fields = Fields::of(context->request.body, {"name", "password"});
  context->house.authenticator.by_password(
      lower(fields.text("name")), fields.text("password"), context->request.peer, context->fail,
      [context](const Somebody& who) {
        const std::string token = who->name + "~" + new_secret();
        const Session session{digest_of(token), now() + session_time};
        change(context, who->name, SignIn{who->person.password, session},
               [context, who, token, session] {
                 context->reply(
                     201,
                     {{"name", who->name}, {"token", token}, {"ends", moment_text(session.ends)}});
               });
      });
}

void sign_out(const SharedContext& context) {
  change(context, context->who->name,
         SignOut{digest_of(credentials_in(context->request, "bearer"))},
         [context] { context->answer({204}); });
}

void show_self(const SharedContext& context) {
  const std::string key = usage_key(context->who->name);
  context->house.cluster.read(key, context->fail, [context, key](Cluster::Value&& value) {
    const Usage used = value ? record_in<Usage>(key, *value) : Usage{};
    const node::AgendaConfig& config = context->house.config;
    const Known& who = *context->who;
    context->reply(200,
                   {{"name", who.name},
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

void change_self(const SharedContext& context) {
  const Fields fields = Fields::of(
      context->request.body, {"title", "zone", "password", "old_password", "new_subscription"});
  const std::string& name = context->who->name;
  Person changes{fields.text("title", ""),
                 fields.has("zone") ? context->house.zones.need(fields.text("zone")).label : "",
                 {}};
  if (fields.flag("new_subscription", false)) changes.secret = name + "~" + new_secret();
  const auto make = [context, changes](std::string hash) {
    ChangePerson wish{changes};
    wish.changes.password = std::move(hash);
    change(context, context->who->name, std::move(wish), [context] { context->answer({204}); });
  };
  if (!fields.has("password")) return make("");
  // The session is good, so this is no reason to sign in again.
  const Fail wrong = [context](const ApiError& trouble) {
    context->fail(trouble.status == 401
                      ? ApiError(403, "wrong_password", "old_password is not your password")
                      : trouble);
  };
  context->house.authenticator.by_password(
      name, fields.text("old_password"), context->request.peer, wrong,
      [context, make, password = fields.text("password")](const Somebody& /*the_same*/) {
        context->house.passwords.hash(password, context->fail, make);
      });
}

void add_room(const SharedContext& context) {
  const Fields fields = Fields::of(context->request.body, {"name", "title"});
  const std::string name = lower(fields.text("name"));
  change(context, name, AddRoom{{fields.text("title", name)}}, [context, name] {
    context->reply(201, {{"name", name}});
  });
}

void found_team(const SharedContext& context) {
  const Fields fields = Fields::of(context->request.body, {"name", "title", "hierarchy"});
  const std::string name = lower(fields.text("name"));
  context->command(FoundTeam{name, fields.text("title", name), fields.flag("hierarchy", false)},
                   [context, name](const Done& /*done*/) {
                     context->reply(201, {{"name", name}});
                   });
}

void set_role(const SharedContext& context) {
  const std::string& body = context->request.body;
  const std::string said =
      body.empty() ? "member" : Fields::of(body, {"role"}).text("role", "member");
  if (said != "member" && said != "leader") throw malformed("the role is member or leader");
  const Role role = context->request.method == "DELETE" ? Role::none
                    : said == "leader"                  ? Role::leader
                                                        : Role::member;
  context->command(SetRole{context->names.at(0), lower(context->names.at(1)), role},
                   no_content(context));
}

void nest_team(const SharedContext& context) {
  context->command(
      Nest{context->names.at(0), context->names.at(1), context->request.method == "PUT"},
      no_content(context));
}

}  // namespace lockstep::agenda
