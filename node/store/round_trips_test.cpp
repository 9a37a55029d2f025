#include "node/store/round_trips.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

struct Pinger {
  const NodeId peer{2};
  std::vector<Ping> sent;
  RoundTrips trips{100, [this](NodeId, Ping ping) { sent.push_back(ping); }};
  static Instant at(std::int64_t ms) { return Instant() + milliseconds(ms); }
};

TEST_CASE_FIXTURE(Pinger, "178 ms read 178, whatever other echoes come meanwhile") {
  trips.ping(at(0), peer);
  trips.hear(at(1), peer, {99, true});
  trips.hear(at(2), NodeId(3), {100, true});
  CHECK_FALSE(trips.usual(peer));
  trips.ping(at(170), peer);
  trips.hear(at(178), peer, {100, true});
  trips.hear(at(179), peer, {100, true});
  CHECK(trips.usual(peer) == milliseconds(178));
  CHECK(trips.open() == 1);
}

TEST_CASE_FIXTURE(Pinger, "two slow pings change nothing, and the third one does") {
  const auto takes = [&](std::int64_t ms) {
    trips.ping(at(0), peer);
    trips.hear(at(ms), peer, {sent.back().number, true});
    return trips.usual(peer);
  };
  for (int i = 0; i < 20; ++i) takes(1);
  takes(246);
  CHECK(takes(246) == milliseconds(1));
  CHECK(takes(246) == milliseconds(246));
}

TEST_CASE_FIXTURE(Pinger, "a ping is echoed, and one without an echo is lost once") {
  trips.hear(at(0), peer, {7, false});
  CHECK(sent == std::vector<Ping>{{7, true}});
  std::vector<std::optional<Duration>> told;
  trips.ping(at(0), peer, [&](auto took) { told.push_back(took); });
  trips.give_up(at(2999));
  CHECK(told.empty());
  trips.give_up(at(3000));
  trips.hear(at(3001), peer, {100, true});
  CHECK(told == std::vector<std::optional<Duration>>{std::nullopt});
}

}  // namespace
}  // namespace lockstep::node
