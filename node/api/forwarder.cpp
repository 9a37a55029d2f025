#include "node/api/forwarder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "net/address.hpp"
#include "net/http/target.hpp"
#include "node/config/json_body.hpp"
#include "node/membership/join.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

// Keeps two members that take each other for the leader from passing a request back and forth.
constexpr const char* forwarded_header = "lockstep-forwarded";

constexpr std::size_t calls_per_pool = 8;  // the connections of one HttpClient
constexpr std::size_t most_pools = 16;     // for the relays to one member

bool is_named_in(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

net::HttpResponse forwarding_failure(const net::HttpResult& result, const std::string& receiver) {
  const std::string reason = "forwarding to " + receiver + " failed: " + result.error;
  return result.not_sent ? answers::failed(reason) : answers::unknown(reason);
}

net::HttpResult not_sent(const std::string& why) {
  return net::HttpResult::unsent("cannot connect: " + why);
}

net::HttpResponse leaders_response(net::HttpResult result, const net::HttpResponse& redirect) {
  // The leader does not take this request from this member, but may take it from the client.
  if (result.untrusted || result.status == 403) return redirect;
  if (result.status == 307) return answers::failed("no_leader");
  if (result.status == 0) return forwarding_failure(result, "the leader");
  net::HttpResponse response{result.status, "application/json", std::move(result.body)};
  for (const char* name : {"retry-after", "www-authenticate"}) {
    if (const std::string* value = result.header(name)) response.headers.emplace_back(name, *value);
  }
  return response;
}

}  // namespace

// One address in front of all members may lead a redirected client back here.
bool needs_forwarding(const Config& config, const net::HttpRequest& request) {
  return is_behind_balancer(config) || request.parameter("forward") != nullptr;
}

// This member's server drops the body for HEAD, and evaluates the conditions of a read.
net::HttpCall relayed_call(const net::HttpRequest& request, NodeId member) {
  const bool reads = request.method == "GET" || request.method == "HEAD";
  net::HttpCall call{reads ? "GET" : request.method,
                     net::origin_form(request.target),
                     {{member_header, std::to_string(member.value())}, {relayed_header, "1"}},
                     request.body};
  for (const auto& [name, value] : request.headers) {
    const bool stays_here =
        is_named_in(name, {"host", "connection", "keep-alive", "content-length",
                           "transfer-encoding", "te", "expect", "upgrade", "origin"}) ||
        name.starts_with("sec-") || name.starts_with("lockstep-") ||
        (reads && name.starts_with("if-"));
    if (!stays_here) call.headers.emplace_back(name, value);
  }
  return call;
}

net::HttpResponse relayed_response(net::HttpResult result, NodeId member) {
  if (result.status == 0)
    return forwarding_failure(result, fmt::format("member {}", member.value()));
  net::HttpResponse response{result.status, "", std::move(result.body)};
  for (auto& [name, value] : result.headers) {
    if (name == "content-type") {
      response.type = std::move(value);
    } else if (name == "etag") {
      response.headers.emplace_back("ETag", std::move(value));  // as the server looks for it
    } else if (!is_named_in(name, {"date", "connection", "content-length", "transfer-encoding"})) {
      response.headers.emplace_back(std::move(name), std::move(value));
    }
  }
  return response;
}

class Forwarder::FollowingAnswer final : public net::HttpAnswer::Sink {
 public:
  FollowingAnswer(Forwarder& forwarder, net::HttpCall call, net::HttpAnswer answer)
      : forwarder_(forwarder), call_(std::move(call)), answer_(std::move(answer)) {}
  void send(net::HttpResponse&& response) override {
    if (response.status != 307) return answer_(std::move(response));
    forwarder_.follow(std::move(call_), std::move(response), answer_);
  }
  [[nodiscard]] bool is_abandoned() const override { return answer_.is_abandoned(); }

 private:
  Forwarder& forwarder_;
  net::HttpCall call_;
  net::HttpAnswer answer_;
};

net::HttpAnswer Forwarder::wrap(const net::HttpRequest& request, net::HttpAnswer answer) {
  if (!needs_forwarding(config_, request) || request.header(forwarded_header) != nullptr)
    return answer;
  // An idle connection would count towards the token's limit at the leader.
  net::HttpCall call{request.method,
                     net::origin_form(request.target),
                     {{forwarded_header, "1"}, {"connection", "close"}},
                     request.body};
  for (const char* name : {"authorization", "fencing-token", "idempotency-key", "traceparent"}) {
    if (const std::string* value = request.header(name)) call.headers.emplace_back(name, *value);
  }
  return net::HttpAnswer(
      std::make_shared<FollowingAnswer>(*this, std::move(call), std::move(answer)));
}

const Address* Forwarder::address_of(NodeId member) const {
  const auto& members = driver_.members();
  const auto found = std::ranges::find(members, member, &Member::id);
  return found == members.end() ? nullptr : &found->api;
}

void Forwarder::follow(net::HttpCall call, net::HttpResponse redirect,
                       const net::HttpAnswer& answer) {
  const Address* const leader =
      address_of(NodeId(json_of_client(redirect.body).at("leader").get<std::uint32_t>()));
  if (leader == nullptr) return answer(answers::failed("no_leader"));
  send(targets_[net::address_text(leader->host, leader->port)].for_leader, *leader, std::move(call),
       config_.request_timeout, [answer, redirect = std::move(redirect)](net::HttpResult result) {
         answer(leaders_response(std::move(result), redirect));
       });
}

void Forwarder::relay(NodeId member, net::HttpCall call, Duration timeout,
                      net::HttpClient::Done done) {
  const Address* const address = address_of(member);
  if (address == nullptr) return done(not_sent("it is no longer a member"));
  std::list<Pool>& pools = targets_[net::address_text(address->host, address->port)].for_relays;
  const auto free = std::ranges::find_if(
      pools, [](const Pool& pool) { return pool.open_calls < calls_per_pool; });
  if (free == pools.end() && pools.size() == most_pools)
    return done(not_sent("too many relayed requests are waiting for that member"));
  send(free == pools.end() ? pools.emplace_back() : *free, *address, std::move(call), timeout,
       std::move(done));
}

void Forwarder::send(Pool& pool, const Address& address, net::HttpCall call, Duration timeout,
                     net::HttpClient::Done done) {
  try {
    if (!pool.client)
      pool.client.emplace(io_, address.host, address.port, trust_in_members(config_));
  } catch (const std::runtime_error& error) {
    return done(not_sent(error.what()));
  }
  ++pool.open_calls;
  pool.client->call(std::move(call), timeout,
                    [&pool, then = std::move(done)](net::HttpResult result) {
                      // A new client reads the certificates again, which may have been renewed.
                      if (--pool.open_calls == 0 && result.untrusted) pool.client.reset();
                      then(std::move(result));
                    });
}

}  // namespace lockstep::node
