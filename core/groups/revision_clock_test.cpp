#include "core/groups/revision_clock.hpp"

#include <doctest/doctest.h>

namespace lockstep::groups {
namespace {

struct QueueWithRouter {
  Router router{{.raft = {}, .map_members = {NodeId(1)}, .limits = {}}, 1};
  ClockQueue queue{milliseconds(2)};

  void add_write(std::uint64_t ticket) {
    queue.add_write(NodeId(2), {Ticket(ticket), GroupId(1), EndLease{}});
  }
  Ticket send_tick() {
    REQUIRE(queue.is_tick_due({}));
    Router::Out out;
    queue.send_tick({}, nullptr, router, out);
    return out.asks.back().second.ticket;
  }
};

TEST_CASE_FIXTURE(QueueWithRouter,
                  "a reading serves only the writes that arrived before its tick") {
  add_write(1);
  add_write(1);
  const Ticket tick = send_tick();
  add_write(2);
  CHECK_FALSE(queue.is_tick_due({}));
  const auto first = queue.end_tick(tick, Ticked{kv::Revision(10), 4}).writes;
  REQUIRE(first.size() == 1);
  CHECK((first[0].ask.ticket == Ticket(1) && first[0].floor == kv::Revision(10)));
  CHECK(queue.end_tick(send_tick(), std::nullopt).writes.empty());
  CHECK_FALSE(queue.is_tick_due({}));
}

TEST_CASE_FIXTURE(QueueWithRouter, "an answer waits until the clock has reached its revision") {
  add_write(1);
  const Ticket tick = send_tick();
  queue.add_answer(kv::Revision(15), {});
  CHECK(queue.end_tick(tick, Ticked{kv::Revision(10), 4}).answers.empty());
  CHECK(queue.end_tick(send_tick(), Ticked{kv::Revision(15), 0}).answers.size() == 1);
}

}  // namespace
}  // namespace lockstep::groups
