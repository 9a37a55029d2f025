// Api, pings: to every other member twice a second, and to one when a client asks.
#include <algorithm>

#include "node/api/api.hpp"
#include "node/config/json.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t most_open_pings = 1024;

net::HttpResponse no_echo(unsigned status, const char* reason) {
  return {status, "application/json", dumped({{"outcome", "failed"}, {"reason", reason}}), {}};
}

}  // namespace

void Api::ping_everybody() {
  driver_.pings().give_up(net::now());
  for (const net::PeerStatus& peer : driver_.transport().status()) {
    if (peer.connected && driver_.raft().level() >= Ping::level)
      driver_.pings().ping(net::now(), peer.id);
  }
  ping_again_.expires_after(std::chrono::milliseconds(500));
  ping_again_.async_wait([this](const net::ErrorCode& error) {
    if (!error) ping_everybody();
  });
}

void Api::ping(Exchange& exchange) {
  const net::HttpAnswer& answer = exchange.answer;
  const auto* to = exchange.request.parameter("to");
  const auto peers = driver_.transport().status();
  const auto peer = std::find_if(peers.begin(), peers.end(), [&](const net::PeerStatus& one) {
    return to != nullptr && std::to_string(one.id.value()) == *to;
  });
  if (peer == peers.end()) return answer(refused(400, "to must be the ID of another member"));
  if (driver_.raft().level() < Ping::level) {
    return answer(refused(409,
                          "not every member is known to answer pings; start all of them, and "
                          "after an upgrade run lockstepctl upgrade --finish"));
  }
  if (!peer->connected) return answer(no_echo(503, "not_connected"));
  if (driver_.pings().open() >= most_open_pings) return answer(no_echo(503, "busy"));
  driver_.pings().ping(net::now(), peer->id, [answer](std::optional<Duration> took) {
    if (!took) return answer(no_echo(504, "timed_out"));
    const Json said{{"outcome", "done"}, {"round_trip_ms", took->milliseconds()}};
    answer({200, "application/json", dumped(said), {}});
  });
}

double Api::round_trip_ms(NodeId peer) const {
  const auto usual = driver_.pings().usual(peer);
  return usual ? usual->milliseconds() : driver_.round_trip(peer).quantile_ms(0.5);
}

}  // namespace lockstep::node
