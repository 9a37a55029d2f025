#include "node/services/agenda/service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "core/base/sha256.hpp"
#include "node/api/conditions.hpp"
#include "node/config/json_bytes.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/page.hpp"
#include "node/services/agenda/renewal.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Only CalDAV takes a password with a request: a browser would add that to another site's by
// itself.
enum class Asker : std::uint8_t {
  anybody,
  person,       // by a session's token
  password,     // by Basic
  subscriber,   // by the secret in the path
  admin,        // by the cluster's token
  newcomer,     // anybody with agenda.sign_up, else an admin
  housekeeper,  // an admin, or with agenda.sign_up a person
};

struct Route {
  std::string_view method, path;  // * is one part of a path
  Asker asker;
  void (*handler)(const SharedContext&);
};

// Its one script runs, and nothing else, whatever people write into titles.
void show_page(const SharedContext& context) {
  static const std::string policy = [] {
    const std::string_view page = node::agenda_page(), tag = "<script>";
    const std::size_t begin = page.find(tag) + tag.size();
    const Hash hash = sha256(page.substr(begin, page.rfind("</script>") - begin));
    return fmt::format(
        "default-src 'none'; script-src 'sha256-{}'; style-src 'unsafe-inline'; connect-src "
        "'self'; "
        "img-src data:; frame-ancestors 'none'; form-action 'none'; base-uri 'none'",
        node::base64(std::string(hash.bytes.begin(), hash.bytes.end())));
  }();
  context->answer({200,
                   "text/html; charset=utf-8",
                   std::string(node::agenda_page()),
                   {{"Content-Security-Policy", policy}, {"Cache-Control", "no-cache"}}});
}

void show_health(const SharedContext& context) {
  context->house.cluster.read(
      std::string(people_prefix), context->fail, [context](Cluster::Value&& /*none*/) {
        context->reply(200, {{"healthy", true}, {"sign_up", context->house.config.sign_up}});
      });
}

void show_cluster(const SharedContext& context) {
  context->house.show("/v1" + context->request.path, context->answer);
}

void open_notices(const SharedContext& context) {
  if (!context->request.websocket)
    throw ApiError(426, "malformed", "this is a WebSocket; connect with one, or GET /notices");
  net::HttpResponse response{101};
  response.stream = [&notices = context->house.notices](
                        const std::shared_ptr<net::HttpStream>& stream) { notices.serve(stream); };
  context->answer(std::move(response));
}

// Each has its row in docs/reference/agenda_api.md.
constexpr std::array routes{Route{"GET", "/", Asker::anybody, show_page},
                            Route{"GET", "/health", Asker::anybody, show_health},
                            Route{"GET", "/leaders", Asker::admin, show_cluster},
                            Route{"GET", "/cluster/status", Asker::admin, show_cluster},
                            Route{"POST", "/users", Asker::newcomer, enrol},
                            Route{"GET", "/users", Asker::person, list_people},
                            Route{"PUT", "/users/*/password", Asker::admin, set_password},
                            Route{"PUT", "/users/*/addresses", Asker::housekeeper, set_addresses},
                            Route{"DELETE", "/users/*", Asker::admin, remove_person},
                            Route{"POST", "/sessions", Asker::anybody, sign_in},
                            Route{"DELETE", "/sessions", Asker::person, sign_out},
                            Route{"GET", "/me", Asker::person, show_self},
                            Route{"PATCH", "/me", Asker::person, change_self},
                            Route{"POST", "/rooms", Asker::housekeeper, add_room},
                            Route{"GET", "/rooms", Asker::person, list_rooms},
                            Route{"DELETE", "/rooms/*", Asker::admin, remove_room},
                            Route{"POST", "/groups", Asker::person, found_team},
                            Route{"GET", "/groups", Asker::person, list_teams},
                            Route{"DELETE", "/groups/*", Asker::person, dissolve_team},
                            Route{"PUT", "/groups/*/members/*", Asker::person, set_role},
                            Route{"DELETE", "/groups/*/members/*", Asker::person, set_role},
                            Route{"PUT", "/groups/*/groups/*", Asker::person, nest_team},
                            Route{"DELETE", "/groups/*/groups/*", Asker::person, nest_team},
                            Route{"POST", "/events", Asker::person, make_event},
                            Route{"GET", "/events", Asker::person, list_events},
                            Route{"GET", "/events/*", Asker::person, show_event},
                            Route{"PATCH", "/events/*", Asker::person, change_event},
                            Route{"DELETE", "/events/*", Asker::person, cancel_event},
                            Route{"POST", "/events/*/answer", Asker::person, answer_event},
                            Route{"GET", "/busy", Asker::person, show_busy},
                            Route{"GET", "/notices", Asker::person, show_notices},
                            Route{"GET", "/notices/stream", Asker::anybody, open_notices},
                            Route{"GET", "/export", Asker::person, export_calendar},
                            Route{"POST", "/import", Asker::person, import_calendar},
                            Route{"GET", "/calendar/*", Asker::subscriber, export_calendar},
                            Route{"POST", "/renewals", Asker::admin, renew}};
constexpr Route dav_route{"", "", Asker::password, serve_dav};

bool fits(std::string_view pattern, std::string_view path, std::vector<std::string>& names) {
  names.clear();
  for (std::size_t star = 0; (star = pattern.find('*')) != std::string_view::npos;) {
    if (!path.starts_with(pattern.substr(0, star))) return false;
    path.remove_prefix(star);
    path.remove_prefix(names.emplace_back(path.substr(0, path.find('/'))).size());
    pattern.remove_prefix(star + 1);
  }
  return pattern == path;
}

const Route& route_of(RequestContext& context) {
  const net::HttpRequest& request = context.request;
  if (request.path == "/dav" || request.path.starts_with("/dav/") ||
      (request.path == "/" && request.method == "PROPFIND"))
    return dav_route;
  std::string others;
  for (const Route& route : routes) {
    if (!fits(route.path, request.path, context.names)) continue;
    if (route.method == (request.method == "HEAD" ? "GET" : request.method)) {
      if (const std::string header = node::unchecked_header(request, ""); !header.empty())
        throw ApiError(400, "malformed",
                       "this call does not check the header " + header +
                           ", so nothing was done; omit it, or use CalDAV");
      return route;
    }
    others.append(others.empty() ? "" : ", ").append(route.method);
    if (route.method == "GET") others += ", HEAD";
  }
  if (others.empty())
    throw ApiError(
        404, "no_such_path",
        "there is no " + cited(request.path) + "; docs/reference/agenda_api.md has the calls");
  ApiError trouble(405, "no_such_method", cited(request.path) + " takes " + others);
  trouble.allow = others + ", OPTIONS";
  throw trouble;
}

net::HttpResponse response_to(const ApiError& trouble, bool is_dav) {
  node::Json body{{"why", trouble.why}, {"reason", trouble.what()}};
  if (!trouble.mistake.empty()) body["mistake"] = trouble.mistake;
  if (!trouble.about.empty()) body["about"] = trouble.about;
  net::HttpResponse response{trouble.status, "application/json", node::dumped(body) + "\n"};
  if (trouble.status == 405) response.headers.emplace_back("Allow", trouble.allow);
  if (trouble.status == 401)
    response.headers.emplace_back("WWW-Authenticate",
                                  is_dav ? R"(Basic realm="Agenda", charset="UTF-8")" : "Bearer");
  if (trouble.status == 503 || trouble.status == 429)
    response.headers.emplace_back("Retry-After", trouble.status == 503 ? "1" : "60");
  return response;
}

void let_in(const SharedContext& context, const Route& route, const Reach& reach) {
  House& house = context->house;
  const auto serve = [context, &route](Somebody who) {
    context->who = std::move(who);
    route.handler(context);
  };
  if (route.asker == Asker::anybody || (route.asker == Asker::newcomer && house.config.sign_up))
    return serve(nullptr);
  if (route.asker == Asker::person)
    return house.authenticator.by_token(credentials_in(context->request, "bearer"), context->fail,
                                        serve);
  if (route.asker == Asker::subscriber) {
    const std::string& file = context->names.at(0);
    return house.authenticator.by_secret(file.substr(0, file.rfind(".ics")), context->fail, serve);
  }
  if (route.asker == Asker::password) {
    const std::string said =
        node::from_base64(credentials_in(context->request, "basic")).value_or("");
    const std::size_t colon = said.find(':');
    if (colon == std::string::npos) throw unknown_caller();
    return house.authenticator.by_password(lower(said.substr(0, colon)), said.substr(colon + 1),
                                           context->request.peer, context->fail, serve);
  }
  reach.is_admin(context->request, [context, serve,
                                    may_be_person = route.asker == Asker::housekeeper &&
                                                    house.config.sign_up](bool is_admin) {
    attempt(context->fail, [&] {
      if (is_admin) return serve(nullptr);
      if (!may_be_person)
        throw ApiError(403, "forbidden",
                       "this request requires an admin; send Authorization: Bearer with the "
                       "cluster's admin token");
      context->house.authenticator.by_token(credentials_in(context->request, "bearer"),
                                            context->fail, serve);
    });
  });
}

}  // namespace

std::string credentials_in(const net::HttpRequest& request, std::string_view scheme) {
  const std::string* const said = request.header("authorization");
  const std::size_t blank = said != nullptr ? said->find(' ') : std::string::npos;
  return blank != std::string::npos && lower(said->substr(0, blank)) == scheme
             ? said->substr(blank + 1)
             : "";
}

Service::Service(net::asio::io_context& io, const node::AgendaConfig& config, Reach reach,
                 net::Log& log)
    : reach_(std::move(reach)),
      log_(log),
      house_(std::make_unique<House>(io, config, reach_.act, reach_.flush, reach_.is_extended)),
      renewal_(io) {
  house_->show = reach_.show;
  if (house_->zones.find("Europe/London") == nullptr)
    log_.warning("the agenda knows no time zones; install tzdata, or set agenda.zones",
                 {{"folder", config.zones}});
  renew_after(seconds(600));
}

Service::~Service() = default;

void Service::renew_after(Duration wait) {
  renewal_.expires_after(std::chrono::nanoseconds(wait.ns()));
  renewal_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    const Fail fail = [this](const ApiError& trouble) {
      log_.warning("the agenda's renewal is tried again in an hour", {{"reason", trouble.what()}});
      renew_after(seconds(3600));
    };
    renew_all(house_->cluster, house_->zones, fail, [this](const Renewed& renewed) {
      if (!renewed.collisions.empty())
        log_.warning("some events lack their rooms; POST /renewals lists them",
                     {{"events", renewed.collisions.size()}});
      renew_after(seconds(one_day));
    });
  });
}

void Service::handle(net::HttpRequest&& request, net::HttpAnswer answer) {
  if (request.path.starts_with("/.well-known/caldav"))
    return answer({301, "text/plain", "", {{"Location", "/dav/"}}});
  if (request.method == "OPTIONS")
    return answer({200,
                   "text/plain",
                   "",
                   {{"DAV", "1, 3, calendar-access"},
                    {"Allow", "OPTIONS, GET, HEAD, PUT, DELETE, PROPFIND, REPORT"}}});
  std::shared_ptr<void>* const seat = std::exchange(request.seat, nullptr);
  const auto context =
      std::make_shared<RequestContext>(RequestContext{*house_, std::move(request), answer});
  const bool is_dav =
      context->request.path.starts_with("/dav") || context->request.method == "PROPFIND";
  context->fail = [to = std::move(answer), is_dav](const ApiError& trouble) {
    to(response_to(trouble, is_dav));
  };
  attempt(context->fail, [&] { let_in(context, route_of(*context), reach_); });
  // Where connections run out, those of strangers give way first.
  if (context->who && seat != nullptr && !*seat) *seat = std::make_shared<bool>();
}

}  // namespace lockstep::agenda
