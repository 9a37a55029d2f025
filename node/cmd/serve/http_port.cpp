#include "node/cmd/serve/http_port.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/text/saved_text.hpp"
#include "net/address.hpp"
#include "net/true_random.hpp"
#include "node/auth/bearer.hpp"
#include "node/system/free_memory.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::serve {
namespace {

using net::refusal_response;

constexpr std::string_view requests_path = "/v1/requests/";
constexpr std::size_t most_http_connections = 1000, most_pending_requests = 4096;

// A page whose name was made to point at this host does not know the token. With a token, every
// name is therefore allowed.
node::Config names_of(const HttpSettings& settings) {
  node::Config config;
  config.names = {settings.token.empty() ? settings.listen.host : "*"};
  for (const real::Address& member : settings.members) config.names.push_back(member.host);
  return config;
}

net::HttpOptions server_options(const HttpSettings& settings, std::size_t request_bytes) {
  net::HttpOptions options;
  options.host = settings.listen.host;
  options.port = settings.listen.port;
  options.body_bytes = request_bytes;
  options.connections = most_http_connections;
  // A request is copied several times on its way to the protocol, its log and its peers.
  options.in_flight_bytes = node::whole_memory() / 40;
  options.waiting_time = settings.timeout;
  options.tls = settings.tls;
  options.makes_room = [needs_token = !settings.token.empty()] { return needs_token; };
  return options;
}

net::HttpResponse json_response(unsigned status, std::string json) {
  net::HttpResponse response;
  response.status = status;
  response.body = std::move(json += '\n');
  return response;
}

net::HttpResponse with_header(net::HttpResponse response, std::string name, std::string value) {
  response.headers.emplace_back(std::move(name), std::move(value));
  return response;
}

bool is_probe(const std::string& path) { return path == "/livez" || path == "/readyz"; }

bool has_reply_type(std::string_view json, std::string_view type) {
  return json.starts_with(fmt::format(R"({{"type":"{}",)", type));
}

}  // namespace

// A protocol may store the IDs and identities of requests, or pass them to other nodes. Both
// therefore begin at random numbers.
HttpPort::HttpPort(net::asio::io_context& io, HttpSettings settings, std::size_t request_bytes,
                   const sim::Scenario& scenario, GenericNode& node, RequestReader& reader,
                   MoreMetrics more_metrics, net::Log& log)
    : io_(io),
      settings_(std::move(settings)),
      scenario_(scenario),
      service_(hosted::service_of(*scenario.format)),
      node_(node),
      reader_(reader),
      more_metrics_(std::move(more_metrics)),
      names_(names_of(settings_)),
      origins_(names_, lockstep::node::look_up_with(io)),
      last_id_(least_id + net::true_random() % (least_id / 2)),
      last_client_((std::uint64_t{1} << 40) + (net::true_random() >> 12)),
      expiry_(io, [this](TimerEpoch) { expire(); }),
      server_(
          io, server_options(settings_, request_bytes),
          [this](net::HttpRequest&& request, const net::HttpAnswer& answer) {
            handle(request, answer);
          },
          log) {}

// A client of a Byzantine protocol relies on the node that it has asked, and on no single peer.
bool HttpPort::relays() const {
  return service_ != nullptr && scenario_.format->byzantine == nullptr;
}

NodeId HttpPort::origin_of(RequestId id) const {
  return NodeId(static_cast<std::uint32_t>(id.value() % scenario_.nodes) + 1);
}

RequestId HttpPort::next_id() {
  ++last_id_;
  while (relays() && origin_of(last_id_) != node_.id()) ++last_id_;
  return last_id_;
}

void HttpPort::handle(const net::HttpRequest& request, const net::HttpAnswer& answer) {
  const std::string& path = request.path;
  if (!path.starts_with(requests_path)) {
    if (auto refusal = refusal_of(request)) return answer(*std::move(refusal));
    if (path == "/livez") return answer(json_response(200, R"({"alive":true})"));
    if (path == "/readyz") return answer(readiness_of(node_.status(), scenario_));
    return answer(path == "/metrics" ? metrics() : describe());
  }
  auto response = refusal_of(request);
  if (!response) response = submit(request, answer);
  if (!response) return;
  ++responses_[response->status];
  answer(*std::move(response));
}

std::optional<net::HttpResponse> HttpPort::refusal_of(const net::HttpRequest& request) {
  const std::string& path = request.path;
  const node::Caller caller = is_probe(path)       ? node::Caller::monitor
                              : path == "/metrics" ? node::Caller::scraper
                                                   : node::Caller::client;
  if (const auto verdict = origins_.judge(request, caller); !verdict.refusal.empty()) {
    return refusal_response(
        403, verdict.unknown_host
                 ? "host: the Host header does not name this node; use an IP address or localhost"
                 : "cross_site: a page of another site may not call this node; use a client that "
                   "is not a browser");
  }
  if (!settings_.token.empty() && caller != node::Caller::monitor) {
    const std::string* const given = request.header("authorization");
    if (given == nullptr || !node::same_secret(node::bearer_secret(*given), settings_.token))
      return node::unauthorized_response("send Authorization: Bearer and the node's token");
    // A connection that has shown the token is not closed to make room for another.
    if (request.seat != nullptr && !*request.seat) *request.seat = std::make_shared<bool>();
  }
  const bool is_request = path.starts_with(requests_path);
  if (!text::is_utf8(path) || (!is_request && caller == node::Caller::client && path != "/v1"))
    return refusal_response(404, "unknown path; GET /v1 lists the calls of this node");
  if (is_request ? request.method == "POST" : request.method == "GET" || request.method == "HEAD")
    return std::nullopt;
  const char* const allowed = is_request ? "POST" : "GET, HEAD";
  return with_header(refusal_response(405, fmt::format("wrong method; use {}", allowed)), "Allow",
                     allowed);
}

net::HttpResponse HttpPort::describe() const {
  std::vector<std::string> calls;
  for (const std::string& name : reader_.names())
    calls.push_back(hosted::json_string(fmt::format("POST {}{}", requests_path, name)));
  calls.insert(calls.end(), {R"("GET /livez")", R"("GET /readyz")", R"("GET /metrics")"});
  return json_response(
      200, fmt::format(R"({{"protocol":{},"calls":[{}]}})", hosted::json_string(scenario_.protocol),
                       fmt::join(calls, ",")));
}

net::HttpResponse HttpPort::metrics() const {
  node::Exposition out;
  add_metrics(node_.status(), scenario_, out);
  out.metric("lockstep_serve_requests_total", "counter",
             "The protocol's requests over HTTP, by status.");
  for (const auto& [status, count] : responses_)
    out.value(static_cast<double>(count), fmt::format(R"(status="{}")", status));
  out.metric("lockstep_serve_pending_requests", "gauge", "HTTP requests that wait for a reply.");
  out.value(static_cast<double>(pending_.size()));
  out.metric("lockstep_serve_reply_seconds", "histogram",
             "Time from an HTTP request to its reply.");
  out.value(reply_times_);
  more_metrics_(out);
  return {200, "text/plain; version=0.0.4; charset=utf-8", out.text()};
}

std::optional<net::HttpResponse> HttpPort::submit(const net::HttpRequest& request,
                                                  const net::HttpAnswer& answer) {
  const std::string name = request.path.substr(requests_path.size());
  if (const std::string error = reader_.name_error(name); !error.empty())
    return refusal_response(404, error);
  bool waits = true;
  for (const auto& [key, value] : request.query) {
    if (key != "wait" || (value != "true" && value != "false"))
      return refusal_response(400, "the only parameter is wait=false; put arguments in the body");
    waits = value == "true";
  }
  if (!node_.exclusion().empty()) return refusal_response(503, node_.exclusion());
  if (pending_.size() >= most_pending_requests) {
    return with_header(refusal_response(503, "too many requests wait for a reply; try again later"),
                       "Retry-After", "1");
  }
  std::optional<std::string> event;
  std::optional<hosted::OperationId> identity;
  try {
    std::string verb = reader_.verb_of(name, request.body);
    if (waits) identity = give_identity(verb);
    event = node_.request(next_id(), verb);
  } catch (const std::runtime_error& error) {
    return refusal_response(400, error.what());
  }
  // Not within the server's call, because a step that fails must end the process.
  net::asio::post(io_,
                  [this, deliver = real::Deliver{*std::move(event), 0}] { node_.apply(deliver); });
  if (!waits) return json_response(202, R"({"outcome":"accepted"})");
  if (pending_.empty()) expiry_.set({}, net::now() + settings_.timeout);
  pending_.emplace(last_id_, Pending{answer, request.path, net::now(), identity});
  return std::nullopt;
}

// Identities are reused as by the simulator's standard client. A protocol that remembers the latest
// operation of each client thus does not grow with the number of requests.
std::optional<hosted::OperationId> HttpPort::give_identity(std::string& verb) {
  if (service_ == nullptr || service_->open_clients || !service_->deduplicates) return std::nullopt;
  const hosted::Payload request = hosted::request_of(verb);
  if (service_->find(request.type) == nullptr || hosted::identity_of(request).client != 0)
    return std::nullopt;
  if (free_identities_.empty()) free_identities_.push_back({++last_client_, 1});
  const hosted::OperationId identity = free_identities_.back();
  free_identities_.pop_back();
  verb = request.type + " " + hosted::with_identity(request, identity).body;
  return identity;
}

void HttpPort::take_relayed(RelayedReply relayed) {
  if (relays() && origin_of(relayed.request) == node_.id())
    reply(relayed.request, std::move(relayed.json));
}

void HttpPort::reply(RequestId id, std::string json) {
  if (relays() && origin_of(id) != node_.id())
    return node_.relay(origin_of(id), {id, std::move(json)});
  const auto request = pending_.find(id);
  if (request == pending_.end()) return;
  reply_times_.add(net::now() - request->second.since);
  finish(request, response_to(request->second, std::move(json)));
}

net::HttpResponse HttpPort::response_to(const Pending& pending, std::string json) const {
  if (has_reply_type(json, "invalid_request")) return json_response(400, std::move(json));
  if (service_ == nullptr || !has_reply_type(json, "redirect"))
    return json_response(200, std::move(json));
  const hosted::JsonTree reply = hosted::JsonTree::parse(json).value_or(hosted::JsonTree());
  const hosted::JsonTree* const body = reply.find("body");
  const hosted::JsonTree* const to = body == nullptr ? nullptr : body->find("to");
  const std::int64_t leader = to == nullptr ? 0 : to->integer().value_or(0);
  if (leader < 1 || leader > scenario_.nodes || leader == node_.id().value())
    return with_header(json_response(503, std::move(json)), "Retry-After", "1");
  if (settings_.members.empty()) return json_response(421, std::move(json));
  const real::Address& address = settings_.members[static_cast<std::size_t>(leader - 1)];
  return with_header(json_response(307, std::move(json)), "Location",
                     fmt::format("{}://{}{}", settings_.tls ? "https" : "http",
                                 net::address_text(address.host, address.port), pending.path));
}

void HttpPort::finish(PendingRequests::iterator request, net::HttpResponse response) {
  const Pending pending = std::move(pending_.extract(request).mapped());
  if (pending.identity)
    free_identities_.push_back({pending.identity->client, pending.identity->serial + 1});
  ++responses_[response.status];
  pending.answer(std::move(response));
}

void HttpPort::expire() {
  while (!pending_.empty()) {
    const Instant due = pending_.begin()->second.since + settings_.timeout;
    if (due > net::now()) return expiry_.set({}, due);
    const std::string reason = "the protocol gave no reply within " + to_text(settings_.timeout) +
                               ", and the request may still take effect; check /readyz, or add "
                               "?wait=false if this request has no reply";
    finish(pending_.begin(), json_response(504, R"({"outcome":"unknown","reason":)" +
                                                    hosted::json_string(reason) + "}"));
  }
}

}  // namespace lockstep::serve
