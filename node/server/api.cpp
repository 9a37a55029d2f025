#include "node/server/api.hpp"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "node/config/json.hpp"
#include "node/election/part.hpp"
#include "node/files/part.hpp"
#include "node/messages/part.hpp"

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

 private:
  net::HttpAnswer answer_;
  std::string origin_;
};

// A dashboard of another member sends orders here, too, so browsers may pass them on: the token,
// which no browser adds by itself, is what protects them.
net::HttpResponse allow_orders() {
  return {204,
          "text/plain",
          "",
          {{"Access-Control-Allow-Methods", "POST"},
           {"Access-Control-Allow-Headers", "authorization, content-type"}}};
}

// What a browser asks before a front end may PUT, DELETE or set a header.
net::HttpResponse allow_front_end(const Call& call) {
  return {204,
          "text/plain",
          "",
          {{"Access-Control-Allow-Methods", methods_beside(call)},
           {"Access-Control-Allow-Headers", "*, authorization"},
           {"Access-Control-Max-Age", "600"}}};
}

net::HttpResponse wrong_method(const Call& call, const std::string& path) {
  const std::string methods = methods_beside(call);
  net::HttpResponse response = refused(405, path + " takes " + methods);
  response.headers.emplace_back("Allow", methods);
  return response;
}

}  // namespace

Api::Api(net::asio::io_context& io, const Config& config, Host& host, Gateway& gateway,
         Events& events, const net::LogStore& store, const Guests& guests,
         const Leadership* leadership, Pause pause)
    : config_(config),
      host_(host),
      gateway_(gateway),
      events_(events),
      store_(store),
      guests_(guests),
      leadership_(leadership),
      critical_(leadership == nullptr ? nullptr : &guests.find<ElectionPart>()->election()),
      access_(config, look_up_with(io)),
      pause_(std::move(pause)),
      started_(net::now()),
      started_at_(std::chrono::system_clock::now()),
      ticker_(io) {
  events_.watch([this](const EventLine& line) {
    if (watched()) send(R"({"event":)" + event_json(line) + "}");
  });
  for (const auto& part : parts_) part->tell(*this);
  ping_everybody();
  host_.on_members([this] { access_.know(host_.members()); });
}

void Api::end_of_burst() {
  while (!ungranted_.empty() && ungranted_.front()()) ungranted_.pop_front();
  critical_.end_of_burst();
  reads_.end_of_burst();
}

void Api::send(const std::string& text) {
  for (const auto& weak : streams_) {
    if (const auto stream = weak.lock(); stream && stream->open()) stream->send(text);
  }
}

void Api::hand_to(void (*handler)(Api&, Exchange&), Exchange& exchange) {
  handler(*this, exchange);
}

template <class Part>
void Api::hand_to(void (*handler)(Part&, Exchange&), Exchange& exchange) {
  Part* const part = guests_.find<Part>();
  if (part == nullptr)
    return exchange.answer(refused(404, std::string(kind_of(Part::kind).missing)));
  handler(*part, exchange);
}

void Api::handle(Request&& request, net::HttpAnswer answer) {
  const Call* const call = find_call(request.method, request.path);
  const Caller caller = call == nullptr ? Caller::client : call->caller;
  const Access::Verdict verdict = access_.judge(request, caller);
  if (!verdict.refusal.empty()) return answer(refused(403, verdict.refusal));
  if (verdict.page_may_read) {
    answer =
        net::HttpAnswer(std::make_shared<OpenAnswer>(std::move(answer), *request.header("origin")));
  }
  if (call == nullptr)
    return answer(refused(404, "there is no " + request.path + "; GET /v1 lists what there is"));
  if (verdict.front_end) {
    if (request.method == "OPTIONS") return answer(allow_front_end(*call));
    // Sent on to the leader, a browser would call its origin "null" there, and be refused.
    request.query.emplace_back("forward", "1");
  }
  if (caller == Caller::admin && request.method == "OPTIONS") return answer(allow_orders());
  if (!has_method(*call, request.method)) return answer(wrong_method(*call, request.path));
  if (caller == Caller::admin) {
    if (auto no = refusal(request)) return answer(std::move(*no));
  }
  Exchange exchange{request, std::string(call->path.name_in(request.path)), answer};
  std::visit([&](auto* handler) { hand_to(handler, exchange); }, call->handler);
}

// One that is not accepted is answered as any other request.
bool Api::accepts_stream(const Request& request) {
  return request.path == events_stream && access_.judge(request, Caller::client).refusal.empty();
}

void Api::stream_opened(std::shared_ptr<net::HttpStream> stream) {
  std::erase_if(streams_, [](const auto& weak) { return weak.expired(); });
  streams_.push_back(stream);
  if (!ticking_) tick();
}

// Twice a second, while somebody watches.
void Api::tick() {
  std::erase_if(streams_, [](const auto& weak) {
    const auto stream = weak.lock();
    return !stream || !stream->open();
  });
  ticking_ = !streams_.empty();
  if (!ticking_) return;
  std::string status = status_json();
  status.insert(status.size() - 1, R"(,"rates":)" + rates_json());
  send(R"({"status":)" + status + "}");
  for (const auto& part : parts_) send(part->stream_text());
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
