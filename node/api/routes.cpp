#include "node/api/routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/api/api.hpp"
#include "node/api/dashboard/page.hpp"
#include "node/config/json.hpp"
#include "node/services/election/service.hpp"
#include "node/services/files/service.hpp"
#include "node/services/messages/service.hpp"

namespace lockstep::node {
namespace {

net::HttpResponse json(std::string body) { return {200, "application/json", std::move(body), {}}; }
net::HttpResponse metrics(std::string body) {
  return {200, "text/plain; version=0.0.4", std::move(body), {}};
}

std::string list_json(std::size_t largest_body) {
  Json list = Json::array();
  for (const Route& route : routes()) {
    list.push_back({{"method", route.method},
                    {"path", route.path.text()},
                    {"caller", name_of(route.caller)},
                    {"role", role_of(route.caller)},
                    {"body_bytes", std::min(route.body_bytes, largest_body)},
                    {"text", route.text}});
  }
  return dumped({{"calls", std::move(list)}});
}

// A call is a row here, and one in docs/. What does not fit into the row goes to Api or to the
// part whose call it is. A narrower path stands before a wider one.
constexpr Route table[] = {
    {"GET", "/v1/kv/{key}", Caller::keys, no_body, "Get the value of a key, or watch its changes",
     [](Api& api, Exchange& e) { api.read(e); }, "consistency follower forward watch after"},
    {"PUT", "/v1/kv/{key}", Caller::keys, any_body, "Set, compare-and-swap or append to a key",
     [](Api& api, Exchange& e) { api.write(e); }, "prev absent append lease ttl forward",
     "prev absent if-match if-none-match fencing-token"},
    {"DELETE", "/v1/kv/{key}", Caller::keys, no_body, "Delete a key",
     [](Api& api, Exchange& e) { api.operate(kv::Delete{std::move(e.name)}, e); }, "forward",
     "if-match if-none-match fencing-token"},
    {"GET", "/v1/kv", Caller::keys, no_body, "List a page of keys, or watch a prefix",
     [](Api& api, Exchange& e) { api.list(e); },
     "prefix after limit values count consistency follower forward watch"},
    {"POST", "/v1/kv:transaction", Caller::keys, any_body, "Run a conditional, atomic transaction",
     [](Api& api, Exchange& e) { api.transact(e); }, "", "fencing-token"},
    {"POST", "/v1/kv:batch", Caller::keys, any_body, "Run several operations in sequence",
     [](Api& api, Exchange& e) { api.run_batch(e); }, "", "fencing-token"},
    {"POST", "/v1/sessions", Caller::session, no_body, "Open a session for exactly-once writes",
     [](Api& api, Exchange& e) { api.open_session(e); }},
    {"POST", "/v1/rpc", Caller::keys, any_body,
     "Send an encoded kv::Request and receive a kv::Reply",
     [](Api& api, Exchange& e) { api.run_encoded(e); }, "member"},
    {"GET", "/v1/watch", Caller::keys, no_body, "Open a WebSocket for watches",
     [](Api& api, Exchange& e) { api.watch(std::nullopt, e); }},
    {"POST", "/v1/leases", Caller::keys, no_body, "Grant a lease",
     [](Api& api, Exchange& e) { api.grant_lease(e); }, "ttl"},
    {"POST", "/v1/leases/{id}/keep-alive", Caller::keys, no_body, "Renew a lease",
     [](Api& api, Exchange& e) { api.keep_alive(e); }},
    {"GET", "/v1/leases/{id}", Caller::keys, no_body, "Get a lease's remaining time and keys",
     [](Api& api, Exchange& e) { api.show_lease(e); }},
    {"DELETE", "/v1/leases/{id}", Caller::keys, no_body, "Revoke a lease and delete its keys",
     [](Api& api, Exchange& e) { api.revoke_lease(e); }},
    {"POST", "/v1/locks/{name}", Caller::keys, any_body, "Acquire a lock with a lease",
     [](Api& api, Exchange& e) { api.lock(e); }, "lease wait"},
    {"DELETE", "/v1/locks/{name}", Caller::keys, no_body, "Release a lock",
     [](Api& api, Exchange& e) { api.unlock(e); }, "lease", "fencing-token"},

    {"GET", "/", Caller::page, no_body, "Get the dashboard",
     [](Api&, Exchange& e) {
       e.answer({200, "text/html; charset=utf-8", std::string(dashboard_page()), {}});
     }},
    {"GET", "/v1", Caller::page, no_body, "List all endpoints",
     [](Api& api, Exchange& e) { e.answer(json(list_json(api.config().body_bytes))); }},
    {"GET", "/v1/openapi.json", Caller::page, no_body,
     "Get the OpenAPI description of all endpoints",
     [](Api& api, Exchange& e) { e.answer(json(openapi_text(api.config().body_bytes))); }},
    {"GET", "/v1/status", Caller::client, no_body,
     "Get this member's status and its view of its peers",
     [](Api& api, Exchange& e) { api.show_status(e); }, "fresh"},
    {"GET", "/v1/members", Caller::client, no_body, "List the members and any change in progress",
     [](Api& api, Exchange& e) { e.answer(json(api.members_json())); }},
    {"GET", "/v1/leaders", Caller::client, no_body, "List the leader of each group",
     [](Api& api, Exchange& e) { api.show_leaders(e); }},
    {"GET", "/v1/cluster/status", Caller::client, no_body,
     "Get the cluster's health and each member's replicas and leaderships",
     [](Api& api, Exchange& e) { api.show_cluster(e); }},
    {"GET", "/v1/groups", Caller::inspector, no_body, "List groups, shards and moves",
     [](Api& api, Exchange& e) { api.show_groups(e); }, "map"},
    {"GET", "/v1/ping", Caller::client, no_body, "Measure one round trip to another member",
     [](Api& api, Exchange& e) { api.ping(e); }, "to"},
    {"GET", "/v1/log", Caller::inspector, no_body, "List Raft log entries",
     [](Api& api, Exchange& e) { e.answer(json(api.log_json(e.request))); }, "from limit"},
    {"GET", "/v1/events", Caller::inspector, no_body, "List recent events",
     [](Api& api, Exchange& e) { e.answer(json(api.events_json(e.request))); }, "after"},
    {"GET", events_stream, Caller::inspector, no_body, "Stream events and status over a WebSocket",
     [](Api& api, Exchange& e) { api.stream_events(e); }},
    {"GET", "/livez", Caller::monitor, no_body, "Check that the process is alive",
     [](Api&, Exchange& e) {
       e.answer({200, "text/plain", "ok\n", {}});
     }},
    {"GET", "/readyz", Caller::monitor, no_body,
     "Check whether this member can serve clients, and if not, why",
     [](Api& api, Exchange& e) { api.show_readiness(e); }, "verbose restart"},
    {"GET", "/metrics", Caller::scraper, no_body, "Get Prometheus metrics",
     [](Api& api, Exchange& e) { e.answer(metrics(api.metrics_text())); }},

    {"POST", "/v1/admin/campaign", Caller::admin, no_body,
     "Start an election on this member immediately",
     [](Api& api, Exchange& e) { api.campaign(e); }},
    {"POST", "/v1/admin/transfer", Caller::admin, no_body, "Transfer leadership",
     [](Api& api, Exchange& e) { api.transfer(e); }, "to groups"},
    {"POST", "/v1/admin/bootstrap", Caller::admin, no_body,
     "Bootstrap the cluster with the configured members",
     [](Api& api, Exchange& e) { api.found(e); }},
    {"POST", "/v1/admin/members", Caller::admin, any_body, "Add and remove members",
     [](Api& api, Exchange& e) { api.change_members(e); }},
    {"POST", "/v1/admin/groups", Caller::admin, any_body,
     "Shard the cluster, or change its shards, groups or replicas",
     [](Api& api, Exchange& e) { api.change_groups(e); }},
    {"POST", "/v1/admin/upgrade", Caller::admin, no_body,
     "Raise the cluster feature level; older versions can no longer read the log",
     [](Api& api, Exchange& e) { api.finish_upgrade(e); }},
    {"POST", "/v1/admin/snapshot", Caller::admin, no_body, "Take a snapshot on this member now",
     [](Api& api, Exchange& e) { api.take_snapshot(e); }},
    {"POST", "/v1/admin/read_index", Caller::admin, no_body,
     "Get a log index that covers every acknowledged write",
     [](Api& api, Exchange& e) { api.read_index(e); }},
    {"POST", "/v1/admin/backup", Caller::admin, no_body,
     "Read the next part of a point-in-time backup of this member",
     [](Api& api, Exchange& e) { api.read_backup(e); },
     "name after part without_keys bound_leases"},
    {"POST", "/v1/admin/backup/messages", Caller::admin, any_body,
     "Read the next page of this member's message log for a backup",
     [](Api& api, Exchange& e) { api.read_backup_of(ServiceId::messages, e); }},
    {"POST", "/v1/admin/backup/audit", Caller::admin, any_body,
     "Read the next page of this member's audit trail for a backup",
     [](Api& api, Exchange& e) { api.read_backup_of(ServiceId::election, e); }},
    {"GET", "/v1/admin/tokens", Caller::admin, no_body, "List the tokens, without their secrets",
     [](Api& api, Exchange& e) { api.list_tokens(e); }},
    {"POST", "/v1/admin/tokens", Caller::admin, any_body, "Create a token and return its secret",
     [](Api& api, Exchange& e) { api.add_token(e); }},
    {"DELETE", "/v1/admin/tokens/{name}", Caller::admin, no_body, "Revoke a token",
     [](Api& api, Exchange& e) { api.revoke_token(e); }},
    {"POST", "/v1/admin/faults", Caller::admin, any_body, "Inject link, disk or process faults",
     [](Api& api, Exchange& e) { e.answer(api.set_faults(e.request)); }},

    {"GET", "/v1/election/status", Caller::observer, no_body,
     "Get this member's view of the election",
     [](ElectionService& hosted, Exchange& e) { e.answer(json(hosted.api().status_json())); }},
    {"GET", "/v1/election/events", Caller::inspector, no_body,
     "List the newest events of the audit trail",
     [](ElectionService& hosted, Exchange& e) {
       e.answer(json(hosted.api().events_json(e.request)));
     }},
    {"GET", "/v1/election/metrics", Caller::observer, no_body,
     "Get the election's Prometheus metrics",
     [](ElectionService& hosted, Exchange& e) {
       Exposition out;
       hosted.add_metrics(out);
       e.answer(metrics(out.text()));
     }},
    {"POST", "/v1/election/start", Caller::inspector, no_body,
     "Start an election unless a leader is in contact",
     [](ElectionService& hosted, Exchange& e) { hosted.api().start(e.answer); }},
    {"GET", "/v1/guarded", Caller::guarded, no_body, "List the guarded values by key",
     [](Api& api, Exchange& e) { api.list_guarded(e); }, "prefix after limit consistency"},
    {"GET", "/v1/guarded/{key}", Caller::guarded, no_body,
     "Get a guarded value and its fencing token",
     [](Api& api, Exchange& e) { api.read_guarded(e); }, "consistency"},
    {"POST", "/v1/guarded/{key}", Caller::guarded, fencing::Limits{}.bytes,
     "Write a guarded value through the elected leader",
     [](Api& api, Exchange& e) { api.write_guarded(e); }, "", "fencing-token"},
    {"DELETE", "/v1/guarded/{key}", Caller::guarded, no_body,
     "Delete a guarded value through the elected leader",
     [](Api& api, Exchange& e) { api.write_guarded(e); }, "", "fencing-token"},
    {"POST", "/v1/admin/hand_over", Caller::admin, no_body,
     "Make the elected leader resign in favour of another member",
     [](Api& api, Exchange& e) { api.hand_over(e); }},
    {"POST", "/v1/admin/vitals", Caller::admin, any_body, "Override the measured health metrics",
     [](ElectionService& hosted, Exchange& e) {
       e.answer(hosted.api().set_vitals(e.request.body));
     }},
    {"POST", "/v1/admin/vote_twice", Caller::admin, no_body,
     "Inject a fault: this member votes twice and is banned from voting",
     [](ElectionService& hosted, Exchange& e) { e.answer(hosted.api().vote_twice()); }},

    {"GET", "/v1/messages", Caller::messages, no_body, "List messages in timestamp order",
     [](Api& api, Exchange& e) { api.read_messages(e); }, "after limit"},
    {"POST", "/v1/messages", Caller::messages, lamport::Config{}.max_text_bytes, "Post a message",
     [](Api& api, Exchange& e) { api.post_message(e); }},
    {"GET", "/v1/lamport", Caller::messages, no_body,
     "Get the status and counters of this member's message log",
     [](MessagesService& hosted, Exchange& e) { e.answer(json(hosted.api().status_json())); }},

    {"GET", "/v1/directory", Caller::files, no_body, "List the peers that searches are sent to",
     [](FilesService& hosted, Exchange& e) { e.answer(json(hosted.api().directory_json())); }},
    {"POST", "/v1/directory/login", Caller::files, any_body,
     "Log in to other members; with an address and the token, admit a new node",
     [](Api& api, Exchange& e) { api.log_in(e); }, "peer"},
    {"POST", "/v1/admin/logout", Caller::admin, no_body, "Leave the file search network",
     [](FilesService& hosted, Exchange& e) { hosted.api().log_out(e.answer); }},
    {"GET", "/v1/files", Caller::files, no_body, "List the files that this member offers",
     [](FilesService& hosted, Exchange& e) { e.answer(hosted.api().files(e.request)); },
     "after"},
    {"POST", "/v1/files/index", Caller::files, no_body, "Rescan the shared directory",
     [](FilesService& hosted, Exchange& e) { hosted.api().index(e.answer); }},
    {"POST", "/v1/files/{name}/fetch", Caller::files, no_body, "Fetch a file from other members",
     [](Api& api, Exchange& e) { api.fetch_file(e); }},
    {"DELETE", "/v1/files/{name}/fetch", Caller::files, no_body, "Cancel a fetch",
     [](FilesService& hosted, Exchange& e) { hosted.api().cancel(e.name, e.answer); }},
    {"GET", "/v1/files/{name}", Caller::files, no_body, "Download a file that this member offers",
     [](Api& api, Exchange& e) { api.download_file(e); }},
    {"GET", "/v1/search", Caller::files, no_body, "Find the members that have a file",
     [](FilesService& hosted, Exchange& e) { hosted.api().search(e.request, e.answer); },
     "name words ttl everywhere query"},
    {"GET", "/v1/fetches", Caller::files, no_body, "List active and finished fetches",
     [](FilesService& hosted, Exchange& e) { e.answer(hosted.api().fetches()); }},
};

// lockstepctl backup takes a 404 to mean that the member does not run the service.
constexpr bool has_backup_route(const ServiceKind& kind) {
  constexpr std::string_view prefix = "/v1/admin/backup/";
  return !kind.backup || std::any_of(std::begin(table), std::end(table), [&](const Route& route) {
    const std::string_view path = route.path.text();
    return path.starts_with(prefix) && path.substr(prefix.size()) == kind.backup->endpoint;
  });
}
static_assert(std::all_of(std::begin(services::kinds), std::end(services::kinds),
                          has_backup_route));

}  // namespace

std::span<const Route> routes() { return table; }

bool has_method(const Route& route, std::string_view method) {
  return route.method == method || (route.method == "GET" && method == "HEAD");
}

// Some 60 comparisons of which most end at the length; keys and values come first.
const Route* find_route(std::string_view method, std::string_view path) {
  const Route* near = nullptr;
  for (const Route& route : table) {
    if (!route.path.fits(path)) continue;
    // GET of /v1/files/a/fetch means no file "a/fetch".
    if (near != nullptr && near->path.has_name() && near->path.text() != route.path.text()) break;
    if (has_method(route, method)) return &route;
    if (near == nullptr) near = &route;
  }
  return near;
}

std::string methods_beside(const Route& route) {
  std::string methods;
  for (const Route& other : table) {
    if (other.path.text() != route.path.text()) continue;
    methods += fmt::format("{}{}", methods.empty() ? "" : ", ", other.method);
    if (other.method == "GET") methods += ", HEAD";
  }
  if (route.caller == Caller::admin) methods += ", OPTIONS";
  return methods;
}

}  // namespace lockstep::node
