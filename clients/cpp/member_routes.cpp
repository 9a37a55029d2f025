#include "clients/cpp/member_routes.hpp"

#include <utility>

#include "clients/cpp/member_list.hpp"
#include "net/driver/alarm.hpp"

namespace lockstep::node {
namespace {

constexpr Duration between_probes = seconds(1), probe_timeout = seconds(5);

}  // namespace

MemberRoutes::MemberRoutes(net::asio::io_context& io, const std::vector<Server>& servers)
    : members_(servers.size()) {
  for (const Server& server : servers) {
    const std::size_t own = add(io, server.place());
    if (server.outside.empty() || server.has_answered) relay_ = located_[server.id] = own;
    for (const Place& place : server.outside) add(io, place);
    is_outside_ = is_outside_ || !server.outside.empty();
  }
}

net::HttpClient& MemberRoutes::connection_for(NodeId member) {
  const auto located = located_.find(member);
  if (located != located_.end()) return *candidates_[located->second].http;
  probe();
  return *candidates_[relay_].http;
}

// An address at which the member has answered may still be a load balancer's.
std::string MemberRoutes::rpc_target(NodeId member) const {
  return is_outside_ ? "/v1/rpc?member=" + std::to_string(member.value()) : "/v1/rpc";
}

std::size_t MemberRoutes::add(net::asio::io_context& io, const Place& place) {
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    if (candidates_[i].place == place) return i;
  }
  candidates_.push_back({place, place.client(io)});
  return candidates_.size() - 1;
}

void MemberRoutes::probe() {
  if (net::now() < next_probes_) return;
  next_probes_ = net::now() + between_probes;
  wants_relay_ = true;
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    if (std::exchange(candidates_[i].is_probing, true)) continue;
    candidates_[i].http->call({.target = "/v1/status"}, probe_timeout,
                              [this, i](const net::HttpResult& result) { probed(i, result); });
  }
}

void MemberRoutes::probed(std::size_t candidate, const net::HttpResult& result) {
  candidates_[candidate].is_probing = false;
  if (result.status != 200) return;
  const auto list = read_member_list(candidates_[candidate].place, result.body);
  if (!list) return;
  located_.emplace(list->self, candidate);
  if (std::exchange(wants_relay_, false)) relay_ = candidate;
}

}  // namespace lockstep::node
