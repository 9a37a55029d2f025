// Receipts and turns on real connections.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "net/driver/alarm.hpp"
#include "net/transport/transports_for_tests.hpp"

namespace lockstep::net {
namespace {

TEST_CASE("bulk data waits for a receipt, which is asked for again, and other lanes do not wait") {
  bool is_supported = true;
  Members members(2, [&](TransportOptions& options) {
    options.receipts = Receipts{[&](NodeId) { return is_supported; },
                                [](std::uint64_t number) { return "#" + std::to_string(number); }};
  });
  const auto count = [&](char letter) {
    return std::count_if(members.got[2].begin(), members.got[2].end(),
                         [&](const auto& one) { return one.second.front() == letter; });
  };
  SUBCASE("at a peer that returns receipts") {}
  SUBCASE("at a peer that does not") { is_supported = false; }
  members.start(1);
  members.start(2);
  REQUIRE(members.connected(1, 2));
  for (int i = 0; i < 2; ++i)
    members.at(1).send(NodeId(2), Channel::bulk, std::string(100'000, 'c'), 3);
  members.at(1).flush();
  members.send(1, 2, "heartbeat");
  if (is_supported) {
    REQUIRE(members.until([&] { return count('#') >= 3 && count('h') == 1; }));
    CHECK(members.got[2][3].second == "heartbeat");
    members.at(1).confirm(NodeId(2), std::stoull(members.got[2][2].second.substr(1)));
  }
  CHECK(members.until([&] { return count('c') == 2 && count('h') == 1; }));
  CHECK((count('#') > 0) == is_supported);
}

TEST_CASE("costly messages of one peer leave turns for other work") {
  Members members(2);
  std::string order;
  const auto deliver = [&](NodeId, std::string_view message) {
    order += message;
    asio::post(members.io, [&] { order += '.'; });
    for (const Instant begun = now(); now() - begun < milliseconds(3);) {
    }
    return true;
  };
  const Transport receiver(members.io, members.options(2, 1), deliver, members.logs[2]);
  members.start(1);
  REQUIRE(members.connected(1, 2));
  for (const char* message : {"a", "b", "c"})
    members.at(1).send(NodeId(2), Channel::reliable, message);
  members.at(1).flush();
  REQUIRE(members.until([&] { return order.size() == 6; }));
  CHECK(order == "a.b.c.");
}

}  // namespace
}  // namespace lockstep::net
