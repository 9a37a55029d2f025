#include "core/kv/tick_clock.hpp"

#include <doctest/doctest.h>

namespace lockstep::kv {
namespace {

TEST_CASE("the time under any leader counts, and an outage counts as two heartbeats") {
  const Duration heartbeat = milliseconds(100);
  const auto at = [](std::int64_t ms) { return Instant() + milliseconds(ms); };
  TickClock clock;
  clock.reset(at(1000));
  clock.follow(at(1100), heartbeat);
  clock.lead(at(1150), raft::Term(2), heartbeat);
  clock.lead(at(1650), raft::Term(2), heartbeat);
  clock.follow(at(1700), heartbeat);
  CHECK(clock.elapsed() == milliseconds(700));
  clock.lead(at(60'000), raft::Term(9), heartbeat);
  CHECK(clock.elapsed() == milliseconds(900));
  clock.proposed(at(60'000), raft::LogIndex(7));
  clock.lead(at(60'050), raft::Term(11), heartbeat);
  CHECK(clock.elapsed() == milliseconds(50));
  CHECK(clock.index() == raft::LogIndex());
}

}  // namespace
}  // namespace lockstep::kv
