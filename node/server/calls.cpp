#include "node/server/calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/config/json.hpp"
#include "node/dashboard/page.hpp"
#include "node/election/part.hpp"
#include "node/files/part.hpp"
#include "node/messages/part.hpp"
#include "node/server/api.hpp"

namespace lockstep::node {
namespace {

net::HttpResponse json(std::string body) { return {200, "application/json", std::move(body), {}}; }
net::HttpResponse metrics(std::string body) {
  return {200, "text/plain; version=0.0.4", std::move(body), {}};
}

std::string list_json(std::size_t largest_body) {
  Json list = Json::array();
  for (const Call& call : calls()) {
    list.push_back({{"method", call.method},
                    {"path", call.path.text()},
                    {"caller", name_of(call.caller)},
                    {"body_bytes", std::min(call.body_bytes, largest_body)},
                    {"text", call.text}});
  }
  return dumped({{"calls", std::move(list)}});
}

// A call is a row here, and one in docs/. What does not fit into the row goes to Api or to the
// part whose call it is. A narrower path stands before a wider one.
constexpr Call table[] = {
    {"GET", "/v1/kv/{key}", Caller::client, no_body, "the value of a key",
     [](Api& api, Exchange& e) { api.operate(kv::Get{std::move(e.name)}, e); }},
    {"PUT", "/v1/kv/{key}", Caller::client, any_body, "sets, compares and sets, or appends",
     [](Api& api, Exchange& e) { api.write(e); }},
    {"DELETE", "/v1/kv/{key}", Caller::client, no_body, "deletes a key",
     [](Api& api, Exchange& e) { api.operate(kv::Delete{std::move(e.name)}, e); }},
    {"POST", "/v1/kv:batch", Caller::client, any_body, "several operations, one after another",
     [](Api& api, Exchange& e) { api.run_batch(e); }},
    {"POST", "/v1/sessions", Caller::client, no_body, "opens a session for exactly-once writes",
     [](Api& api, Exchange& e) { api.open_session(e); }},
    {"POST", "/v1/rpc", Caller::client, any_body, "an encoded kv::Request, answered by a kv::Reply",
     [](Api& api, Exchange& e) { api.run_encoded(e); }},

    {"GET", "/", Caller::client, no_body, "the dashboard",
     [](Api&, Exchange& e) {
       e.answer({200, "text/html; charset=utf-8", std::string(dashboard_page()), {}});
     }},
    {"GET", "/v1", Caller::client, no_body, "every call there is",
     [](Api& api, Exchange& e) { e.answer(json(list_json(api.config().body_bytes))); }},
    {"GET", "/v1/status", Caller::client, no_body,
     "what this member is, holds and knows of the others",
     [](Api& api, Exchange& e) { e.answer(json(api.status_json())); }},
    {"GET", "/v1/members", Caller::client, no_body, "who the members are, and what changes",
     [](Api& api, Exchange& e) { e.answer(json(api.members_json())); }},
    {"GET", "/v1/ping", Caller::client, no_body, "times one round trip to another member",
     [](Api& api, Exchange& e) { api.ping(e); }},
    {"GET", "/v1/log", Caller::client, no_body, "entries of the log",
     [](Api& api, Exchange& e) { e.answer(json(api.log_json(e.request))); }},
    {"GET", "/v1/events", Caller::client, no_body, "recent notices",
     [](Api& api, Exchange& e) { e.answer(json(api.events_json(e.request))); }},
    {"GET", events_stream, Caller::client, no_body, "a WebSocket: events and status as they come",
     [](Api&, Exchange& e) { e.answer(refused(426, "this is a WebSocket; connect with one")); }},
    {"GET", "/livez", Caller::monitor, no_body, "the process answers",
     [](Api&, Exchange& e) {
       e.answer({200, "text/plain", "ok\n", {}});
     }},
    {"GET", "/readyz", Caller::monitor, no_body, "whether it can serve clients, and why not",
     [](Api& api, Exchange& e) { e.answer(api.ready(e.request)); }},
    {"GET", "/metrics", Caller::monitor, no_body, "figures for Prometheus",
     [](Api& api, Exchange& e) { e.answer(metrics(api.metrics_text())); }},

    {"POST", "/v1/admin/campaign", Caller::admin, no_body,
     "this member stands for election at once", [](Api& api, Exchange& e) { api.campaign(e); }},
    {"POST", "/v1/admin/transfer", Caller::admin, no_body, "the leader hands its leadership over",
     [](Api& api, Exchange& e) { api.transfer(e); }},
    {"POST", "/v1/admin/bootstrap", Caller::admin, no_body,
     "founds the cluster with the members of the configuration",
     [](Api& api, Exchange& e) { api.found(e); }},
    {"POST", "/v1/admin/members", Caller::admin, any_body, "adds and removes members",
     [](Api& api, Exchange& e) { api.change_members(e); }},
    {"POST", "/v1/admin/upgrade", Caller::admin, no_body,
     "the log names the members from here on, and no older version reads it",
     [](Api& api, Exchange& e) { api.finish_upgrade(e); }},
    {"POST", "/v1/admin/snapshot", Caller::admin, no_body,
     "this member writes a snapshot although none is due",
     [](Api& api, Exchange& e) { api.take_snapshot(e); }},
    {"POST", "/v1/admin/read_index", Caller::admin, no_body,
     "up to where a state has everything that was acknowledged",
     [](Api& api, Exchange& e) { api.read_index(e); }},
    {"POST", "/v1/admin/backup", Caller::admin, no_body,
     "the next part of this member's state at one moment",
     [](Api& api, Exchange& e) { api.read_backup(e); }},
    {"POST", "/v1/admin/faults", Caller::admin, any_body,
     "cuts or slows links, the disk, or the node",
     [](Api& api, Exchange& e) { e.answer(api.set_faults(e.request)); }},

    {"GET", "/v1/election/status", Caller::client, no_body,
     "what this member knows of the election",
     [](ElectionPart& part, Exchange& e) { e.answer(json(part.api().status_json())); }},
    {"GET", "/v1/election/events", Caller::client, no_body, "the newest events of its audit trail",
     [](ElectionPart& part, Exchange& e) { e.answer(json(part.api().events_json(e.request))); }},
    {"GET", "/v1/election/metrics", Caller::client, no_body,
     "the election's figures for Prometheus",
     [](ElectionPart& part, Exchange& e) {
       Exposition out;
       part.add_metrics(out);
       e.answer(metrics(out.text()));
     }},
    {"POST", "/v1/election/start", Caller::client, no_body,
     "stands for election unless a leader is heard",
     [](ElectionPart& part, Exchange& e) { part.api().start(e.answer); }},
    {"GET", "/v1/guarded", Caller::client, no_body, "the guarded values, by key",
     [](Api& api, Exchange& e) { api.list_guarded(e); }},
    {"GET", "/v1/guarded/{key}", Caller::client, no_body, "a guarded value and its token",
     [](Api& api, Exchange& e) { api.read_guarded(e); }},
    {"POST", "/v1/guarded/{key}", Caller::client, fencing::Limits{}.bytes,
     "the elected leader writes a guarded value",
     [](Api& api, Exchange& e) { api.write_guarded(e); }},
    {"DELETE", "/v1/guarded/{key}", Caller::client, no_body,
     "the elected leader deletes a guarded value",
     [](Api& api, Exchange& e) { api.write_guarded(e); }},
    {"POST", "/v1/admin/hand_over", Caller::admin, no_body,
     "the elected leader resigns for another one",
     [](ElectionPart& part, Exchange& e) { part.api().hand_over(e.answer); }},
    {"POST", "/v1/admin/vitals", Caller::admin, any_body, "what counts instead of what is measured",
     [](ElectionPart& part, Exchange& e) { e.answer(part.api().set_vitals(e.request.body)); }},
    {"POST", "/v1/admin/vote_twice", Caller::admin, no_body,
     "a fault: this member votes twice, and is struck",
     [](ElectionPart& part, Exchange& e) { e.answer(part.api().vote_twice()); }},

    {"GET", "/v1/messages", Caller::client, no_body, "messages in the order of their stamps",
     [](MessagesPart& part, Exchange& e) { e.answer(part.api().read(e.request)); }},
    {"POST", "/v1/messages", Caller::client, lamport::Config{}.max_text_bytes, "posts a message",
     [](MessagesPart& part, Exchange& e) { part.api().post(e.request, e.answer); }},
    {"GET", "/v1/lamport", Caller::client, no_body, "what this member's message log is and counts",
     [](MessagesPart& part, Exchange& e) { e.answer(json(part.api().status_json())); }},

    {"GET", "/v1/directory", Caller::client, no_body, "whom searches go to",
     [](FilesPart& part, Exchange& e) { e.answer(json(part.api().directory_json())); }},
    {"POST", "/v1/directory/login", Caller::client, any_body,
     "logs in at other members; with an address and the token, lets a newcomer in",
     [](Api& api, Exchange& e) { api.log_in(e); }},
    {"POST", "/v1/admin/logout", Caller::admin, no_body, "this member leaves the search for files",
     [](FilesPart& part, Exchange& e) { part.api().log_out(e.answer); }},
    {"GET", "/v1/files", Caller::client, no_body, "the files offered here",
     [](FilesPart& part, Exchange& e) { e.answer(json(part.api().files_json(e.request))); }},
    {"POST", "/v1/files/index", Caller::client, no_body, "reads the shared folder again",
     [](FilesPart& part, Exchange& e) { part.api().index(e.answer); }},
    {"POST", "/v1/files/{name}/fetch", Caller::client, no_body, "fetches a file from other members",
     [](FilesPart& part, Exchange& e) { part.api().fetch(e.name, e.answer); }},
    {"GET", "/v1/files/{name}", Caller::client, no_body, "the content of a file offered here",
     [](FilesPart& part, Exchange& e) { e.answer(part.api().content(e.name)); }},
    {"GET", "/v1/search", Caller::client, no_body, "who has a file",
     [](FilesPart& part, Exchange& e) { part.api().search(e.request, e.answer); }},
    {"GET", "/v1/fetches", Caller::client, no_body, "files on their way, and those that came",
     [](FilesPart& part, Exchange& e) { e.answer(json(part.api().fetches_json())); }},
};

}  // namespace

std::string_view name_of(Caller caller) {
  switch (caller) {
    case Caller::monitor: return "monitor";
    case Caller::client: return "client";
    case Caller::admin: return "admin";
  }
  return "";
}

std::span<const Call> calls() { return table; }

bool has_method(const Call& call, std::string_view method) {
  return call.method == method || (call.method == "GET" && method == "HEAD");
}

// Some 40 comparisons of which most end at the length; keys and values come first.
const Call* find_call(std::string_view method, std::string_view path) {
  const Call* near = nullptr;
  for (const Call& call : table) {
    if (!call.path.fits(path)) continue;
    // GET of /v1/files/a/fetch means no file "a/fetch".
    if (near != nullptr && near->path.has_name() && near->path.text() != call.path.text()) break;
    if (has_method(call, method)) return &call;
    if (near == nullptr) near = &call;
  }
  return near;
}

std::string methods_beside(const Call& call) {
  std::string methods;
  for (const Call& other : table) {
    if (other.path.text() != call.path.text()) continue;
    methods += fmt::format("{}{}", methods.empty() ? "" : ", ", other.method);
    if (other.method == "GET") methods += ", HEAD";
  }
  if (call.caller == Caller::admin) methods += ", OPTIONS";
  return methods;
}

}  // namespace lockstep::node
