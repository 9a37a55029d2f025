#include "node/api/forwarder.hpp"

#include <algorithm>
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

net::HttpResponse relayed_response(net::HttpResult result, const net::HttpResponse& redirect) {
  // The leader does not take this request from this member, but may take it from the client.
  if (result.untrusted || result.status == 403) return redirect;
  if (result.status == 307) return answers::failed("no_leader");
  if (result.status == 0) {
    const bool was_sent =
        !result.error.starts_with("cannot connect") && !result.error.starts_with("cannot find");
    const std::string reason = "forwarding to the leader failed: " + result.error;
    return was_sent ? answers::unknown(reason) : answers::failed(reason);
  }
  net::HttpResponse response{result.status, "application/json", std::move(result.body)};
  for (const char* name : {"retry-after", "www-authenticate"}) {
    if (const std::string* value = result.header(name)) response.headers.emplace_back(name, *value);
  }
  return response;
}

}  // namespace

// One address in front of all members may lead a redirected client back here.
bool needs_forwarding(const Config& config, const net::HttpRequest& request) {
  return !config.advertise.all.empty() || request.parameter("forward") != nullptr;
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
  for (const char* name : {"authorization", "fencing-token", "traceparent"}) {
    if (const std::string* value = request.header(name)) call.headers.emplace_back(name, *value);
  }
  return net::HttpAnswer(
      std::make_shared<FollowingAnswer>(*this, std::move(call), std::move(answer)));
}

void Forwarder::follow(net::HttpCall call, net::HttpResponse redirect,
                       const net::HttpAnswer& answer) {
  const NodeId id(json_of_client(redirect.body).at("leader").get<std::uint32_t>());
  const auto& members = driver_.members();
  const auto leader = std::ranges::find(members, id, &Member::id);
  if (leader == members.end()) return answer(answers::failed("no_leader"));
  Target& target = targets_[net::address_text(leader->api.host, leader->api.port)];
  try {
    if (!target.client)
      target.client.emplace(io_, leader->api.host, leader->api.port, trust_in_members(config_));
  } catch (const std::runtime_error& error) {
    return answer(answers::failed(std::string("cannot forward to the leader: ") + error.what()));
  }
  ++target.open_calls;
  target.client->call(std::move(call), config_.request_timeout,
                      [&target, answer, redirect = std::move(redirect)](net::HttpResult result) {
                        // A new client reads the certificates again, which may have been renewed.
                        if (--target.open_calls == 0 && result.untrusted) target.client.reset();
                        answer(relayed_response(std::move(result), redirect));
                      });
}

}  // namespace lockstep::node
