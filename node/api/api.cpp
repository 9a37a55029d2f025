#include "node/api/api.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "node/api/conditions.hpp"
#include "node/api/event_source.hpp"
#include "node/config/json.hpp"
#include "node/services/answers.hpp"
#include "node/services/election/service.hpp"
#include "node/services/files/service.hpp"
#include "node/services/messages/service.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {
namespace {

// Tells a browser that the page which asks may read the answer.
class OpenAnswer final : public net::HttpAnswer::Sink {
 public:
  OpenAnswer(net::HttpAnswer answer, std::string origin)
      : answer_(std::move(answer)), origin_(std::move(origin)) {}
  void send(net::HttpResponse&& response) override {
    constexpr const char* allow = "Access-Control-Allow-Origin";
    std::erase_if(response.headers, [&](const auto& header) { return header.first == allow; });
    response.headers.emplace_back(allow, origin_);
    response.headers.emplace_back("Access-Control-Expose-Headers", "*");
    response.headers.emplace_back("Vary", "Origin");
    answer_(std::move(response));
  }
  [[nodiscard]] bool is_abandoned() const override { return answer_.is_abandoned(); }

 private:
  net::HttpAnswer answer_;
  std::string origin_;
};

// Tells a client behind a load balancer which member has served it.
class SignedAnswer final : public net::HttpAnswer::Sink {
 public:
  SignedAnswer(net::HttpAnswer answer, NodeId self) : answer_(std::move(answer)), self_(self) {}
  void send(net::HttpResponse&& response) override {
    const auto names_member = [](const auto& header) { return header.first == member_header; };
    if (std::ranges::none_of(response.headers, names_member))
      response.headers.emplace_back(member_header, std::to_string(self_.value()));
    answer_(std::move(response));
  }
  [[nodiscard]] bool is_abandoned() const override { return answer_.is_abandoned(); }

 private:
  net::HttpAnswer answer_;
  NodeId self_;
};

// What can be done there; a browser asks so before a page may PUT, DELETE or set a header. A
// dashboard of another member sends orders here, too, so browsers may pass them on: the token,
// which no browser adds by itself, is what protects them.
net::HttpResponse options(const Route& route, bool front_end) {
  const std::string all = methods_beside(route);
  net::HttpResponse response{
      204,
      "text/plain",
      "",
      {{"Allow", all},
       {"Access-Control-Allow-Methods", front_end ? all : all.substr(0, all.find(", OPTIONS"))},
       {"Access-Control-Allow-Headers",
        front_end ? "*, authorization" : "authorization, content-type"},
       {"Access-Control-Max-Age", "600"}}};
  return response;
}

net::HttpResponse missing_service(ServiceId service) {
  return refused(404, std::string(kind_of(service).missing));
}

net::HttpResponse wrong_method(const Route& route, const std::string& path) {
  const std::string methods = methods_beside(route);
  net::HttpResponse response = refused(405, path + " takes " + methods);
  response.headers.emplace_back("Allow", methods);
  return response;
}

}  // namespace

Api::Api(net::asio::io_context& io, const Config& config, StoreDriver& host, Gateway& gateway,
         Events& events, const net::LogStore& store, const ServiceRegistry& services,
         const Leadership* leadership, Pause pause, FollowerReads& reads, SelectService select,
         net::Log& log)
    : io_(io),
      config_(config),
      driver_(host),
      gateway_(gateway),
      events_(events),
      store_(store),
      services_(services),
      leadership_(leadership),
      reads_(reads),
      select_service_(std::move(select)),
      memory_(
          config, host, services, [this] { return authenticator_.is_closed(); }, log),
      watchers_(io, host.replica(), config.watches),
      critical_(leadership == nullptr ? nullptr : &services.find<ElectionService>()->election()),
      origin_policy_(config, look_up_with(io)),
      forwarder_(io, config, host),
      pause_(std::move(pause)),
      started_(net::now()),
      started_at_(std::chrono::system_clock::now()),
      ticker_(io),
      paused_batches_(std::make_shared<net::Turns>(io)),
      health_(io, config, host, services, leadership, memory_, log),
      catch_up_(host, *services.find<GroupsService>()) {
  events_.watch([this](const EventLine& line) {
    if (watched()) send(R"({"event":)" + event_json(line) + "}");
  });
  for (const auto& hosted : parts_) hosted->tell(*this);
  ping_everybody();
  driver_.on_members([this] { origin_policy_.know(driver_.members()); });
}

void Api::end_of_burst() {
  if (KeyValueService& current = service(); std::exchange(watched_service_, &current) != &current)
    watchers_.use(current.changes());
  while (!ungranted_.empty() && ungranted_.front()()) ungranted_.pop_front();
  while (!unnamed_.empty() && unnamed_.front()()) unnamed_.pop_front();
  std::erase_if(polled_, [](const auto& is_answered) { return is_answered(); });
  catch_up_.advance();
  health_.end_of_burst();
  critical_.end_of_burst();
  authenticator_.end_of_burst();
  reads_.end_of_burst();
  reads_.end_of_burst();  // what was confirmed may wait for a read in its turn
  watchers_.end_of_burst();
  // By way of the sockets, so that peers have their turn in between.
  const Instant now = net::now();
  for (Throttle* const throttle : {&pages_, &large_reads_}) {
    if (throttle->end_of_burst(now)) net::asio::post(ticker_.get_executor(), [] {});
  }
}

void Api::send(const std::string& text) {
  for (const auto& [by, weak] : streams_) {
    const auto stream = weak.lock();
    if (!stream) continue;
    const bool is_let_in = driver_.replica().store().tokens().roles_of(by) != nullptr;
    is_let_in ? stream->send(text) : stream->end();
  }
}

void Api::hand_to(void (*handler)(Api&, Exchange&), Exchange& exchange) {
  handler(*this, exchange);
}

template <class Hosted>
void Api::hand_to(void (*handler)(Hosted&, Exchange&), Exchange& exchange) {
  Hosted* const hosted = services_.find<Hosted>();
  if (hosted == nullptr) return exchange.answer(missing_service(Hosted::kind));
  handler(*hosted, exchange);
}

void Api::handle(Request&& request, net::HttpAnswer answer) {
  const Route* const route = find_route(request.method, request.path);
  const Caller caller = route == nullptr ? Caller::client : route->caller;
  const OriginPolicy::Verdict verdict = origin_policy_.judge(request, caller);
  if (!verdict.refusal.empty()) return answer(refused(403, verdict.refusal));
  if (verdict.page_may_read) {
    answer =
        net::HttpAnswer(std::make_shared<OpenAnswer>(std::move(answer), *request.header("origin")));
  }
  if (is_behind_balancer(config_))
    answer = net::HttpAnswer(std::make_shared<SignedAnswer>(std::move(answer), config_.id));
  if (route == nullptr)
    return answer(refused(404, "there is no " + request.path + "; GET /v1 lists what there is"));
  if (request.method == "OPTIONS") return answer(options(*route, verdict.front_end));
  if (!has_method(*route, request.method)) return answer(wrong_method(*route, request.path));
  if (is_event_source(request)) answer = reconnecting(request, std::move(answer));
  if (tracing_ != nullptr) tracing_->begin(*route, request, answer);
  // Sent on to the leader, a browser would call its origin "null" there, and be refused.
  if (verdict.front_end) request.query.emplace_back("forward", "1");
  if (awaits_naming(*route, request)) return hold(*route, std::move(request), answer);
  let_in(*route, std::move(request), answer);
}

// A new cluster elects first, and names its members and its level a moment later, when all have
// been heard. A write in between would have no ETag.
bool Api::awaits_naming(const Route& route, const Request& request) const {
  if (has_actions() || route.caller != Caller::keys || request.path == "/v1/rpc" ||
      request.parameter("consistency") != nullptr ||
      !driver_.membership().names_by_itself(driver_.raft()))
    return false;
  const auto peers = driver_.transport().status();
  return driver_.raft().leader() == nobody ||
         std::all_of(peers.begin(), peers.end(), [](const auto& peer) { return peer.connected; });
}

void Api::hold(const Route& route, Request&& request, const net::HttpAnswer& answer) {
  request.seat = nullptr;
  const Instant until = net::now() + config_.request_timeout;
  unnamed_.emplace_back([this, &route, answer, until, asked = std::move(request)]() mutable {
    const bool is_over = retired_ || net::now() >= until;
    if (!is_over && awaits_naming(route, asked)) return false;
    if (is_over && driver_.raft().leader() == nobody) {
      answer(answers::failed(std::string(name_of(kv::Reason::never_sent))));
    } else {
      let_in(route, std::move(asked), answer);
    }
    return true;
  });
}

void Api::let_in(const Route& route, Request&& request, const net::HttpAnswer& answer) {
  const Admission admission = authenticator_.admit(request, route.caller);
  if (admission.verdict != Admission::Verdict::confirm)
    return serve_or_relay(route, request, answer, admission, false);
  request.seat = nullptr;
  reads_.confirm([this, &route, answer, first = admission.by,
                  asked = std::move(request)](bool is_current) mutable {
    if (!is_current)
      return answer(answers::failed(
          "no leader is available to confirm whether a token is required or still valid"));
    serve_or_relay(route, asked, answer, authenticator_.admit_current(asked, route.caller, first),
                   true);
  });
}

void Api::serve(const Route& route, Request& request, const net::HttpAnswer& answer,
                const Admission& admission, bool is_current) {
  if (admission.verdict != Admission::Verdict::pass) return answer(admission.refusal);
  if (const std::string reason = refusal_of_conditions(request, route.conditions); !reason.empty())
    return answer(refused(400, reason));
  // A client that is sent on leaves its token behind.
  if (route.caller != Caller::admin && authenticator_.is_closed())
    request.query.emplace_back("forward", "1");
  Exchange exchange{request,
                    std::string(route.path.name_in(request.path)),
                    answer,
                    admission.by,
                    admission.is_admin,
                    is_current};
  try {
    std::visit([&](auto* handler) { hand_to(handler, exchange); }, route.handler);
  } catch (const BadRequest& bad) {
    answer(refused(400, bad.what()));
  }
}

void Api::handle_monitor(Request&& request, const net::HttpAnswer& answer) {
  const Route* const route = find_route(request.method, request.path);
  if (route == nullptr || name_of(route->caller) != name_of(Caller::monitor))
    return answer(
        refused(404, "this port serves only /livez, /readyz and /metrics; use the API port"));
  if (!has_method(*route, request.method)) return answer(wrong_method(*route, request.path));
  serve(*route, request, answer, {}, false);
}

void Api::retire() {
  retired_ = true;
  health_.retire();
  watchers_.wake_all();
}

void Api::post_message(Exchange& exchange) {
  auto* const hosted = services_.find<MessagesService>();
  if (hosted == nullptr) return exchange.answer(missing_service(ServiceId::messages));
  if (is_removed(exchange)) return;
  hosted->api().post(exchange.request, exchange.answer,
                     memory_.refusal_of_post(exchange.request.body.size()));
}

void Api::fetch_file(Exchange& exchange) {
  auto* const hosted = services_.find<FilesService>();
  if (hosted == nullptr) return exchange.answer(missing_service(ServiceId::files));
  if (const std::string reason = memory_.refusal(FilesService::bytes_per_file); !reason.empty())
    return exchange.answer(refused(507, reason));
  hosted->api().fetch(exchange.name, exchange.answer);
}

void Api::stream_events(Exchange& exchange) {
  if (!exchange.request.websocket)
    return exchange.answer(refused(426, "this is a WebSocket; connect with one"));
  net::HttpResponse response{101};
  response.stream = [this, by = exchange.by](std::shared_ptr<net::HttpStream> stream) {
    std::erase_if(streams_, [](const auto& one) { return one.second.expired(); });
    streams_.emplace_back(by, stream);
    if (!ticking_) tick();
  };
  exchange.answer(std::move(response));
}

// Twice a second, while somebody watches.
void Api::tick() {
  std::erase_if(streams_, [](const auto& one) {
    const auto stream = one.second.lock();
    return !stream || !stream->open();
  });
  ticking_ = !streams_.empty();
  if (!ticking_) return;
  std::string status = status_json();
  status.insert(status.size() - 1, R"(,"rates":)" + rates_json());
  send(R"({"status":)" + status + "}");
  for (const auto& hosted : parts_) {
    if (const std::string text = hosted->stream_text(); !text.empty()) send(text);
  }
  ticker_.expires_after(std::chrono::milliseconds(500));
  ticker_.async_wait([this](const net::ErrorCode& error) {
    if (!error) tick();
  });
}

net::HttpResponse refused(unsigned status, const std::string& reason) {
  return {
      status, "application/json", dumped({{"outcome", "refused"}, {"reason", reason}}) + "\n", {}};
}

}  // namespace lockstep::node
