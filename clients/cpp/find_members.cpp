#include "clients/cpp/find_members.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

#include "clients/cpp/member_list.hpp"
#include "clients/cpp/reason.hpp"
#include "clients/cpp/store_error.hpp"
#include "net/driver/alarm.hpp"

namespace lockstep::node {
namespace {

constexpr auto pause_after_429 = std::chrono::milliseconds(100);

// Of GET /v1/status at `asked`, where that member is reached whatever it says of itself.
std::vector<Server> members_told(const std::vector<Place>& given, const Place& asked,
                                 const std::string& body) {
  const auto list = read_member_list(asked, body);
  if (!list) return {};
  std::vector<Server> members;
  for (const auto& [id, listed] : list->places) {
    Server& server = members.emplace_back(server_at(id, id == list->self ? asked : listed));
    server.has_answered = id == list->self;
    if (!list->has_all(given)) server.outside = given;
  }
  return members;
}

struct RollCall {
  std::vector<Server> members;  // empty: nobody told them
  std::string troubles;         // a line each
  bool shut_out = false, too_fast = false;
};

RollCall call_roll(const std::vector<Place>& places, Duration timeout) {
  net::asio::io_context io(1);
  std::vector<std::unique_ptr<net::HttpClient>> clients;
  RollCall roll;
  for (const Place& place : places) {
    clients.push_back(place.client(io));
    clients.back()->call({.target = "/v1/status"}, timeout, [&](const net::HttpResult& result) {
      if (result.status == 200) roll.members = members_told(places, place, result.body);
      if (!roll.members.empty()) return io.stop();
      roll.shut_out = roll.shut_out || result.status == 401 || result.status == 403;
      roll.too_fast = roll.too_fast || result.status == 429;
      roll.troubles += fmt::format("\n  {}: {}", place.text(),
                                   result.status == 0     ? result.error
                                   : result.status == 200 ? "answers, but not as a lockstepd"
                                                          : reason_in(result.body));
    });
  }
  io.run();
  return roll;
}

}  // namespace

std::vector<Server> find_members(const std::vector<Place>& places, Duration timeout) {
  const Instant end = net::now() + timeout;
  RollCall roll = call_roll(places, timeout);
  while (roll.members.empty() && roll.too_fast && net::now() < end) {
    std::this_thread::sleep_for(pause_after_429);
    roll = call_roll(places, timeout);
  }
  if (!roll.members.empty()) return roll.members;
  if (roll.shut_out || roll.too_fast)
    throw StoreError(StoreError::Kind::refused, "the cluster refuses:" + roll.troubles);
  throw StoreError(StoreError::Kind::unreachable,
                   "no member answers; are these API addresses of lockstepd?" + roll.troubles);
}

}  // namespace lockstep::node
