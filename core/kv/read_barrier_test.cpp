#include "core/kv/read_barrier.hpp"

#include <doctest/doctest.h>

namespace lockstep::kv {
namespace {

TEST_CASE("a read passes by an answer to a question that left after it came") {
  ReadBarrier barrier(milliseconds(50), Ticket(100));
  const Instant now;
  CHECK_FALSE(barrier.question(now));
  const Ticket early = barrier.take();
  CHECK(barrier.question(now) == early);
  barrier.take();
  const Ticket late = barrier.take();
  CHECK_FALSE(barrier.question(now));
  for (const Ticket of_another_start : {Ticket(7), Ticket(900)})
    barrier.answer(of_another_start, {});
  barrier.answer(early, raft::LogIndex(5));
  CHECK(barrier.passed(raft::LogIndex(4)) == Ticket(100));
  CHECK(barrier.passed(raft::LogIndex(9)) == early);
  CHECK(barrier.question(now) == late);
  barrier.answer(early, raft::LogIndex(5));
  CHECK(barrier.passed(raft::LogIndex(9)) == early);
  barrier.answer(late, raft::LogIndex(9));
  CHECK(barrier.passed(raft::LogIndex(9)) == late);
}

TEST_CASE("a question without an answer is repeated while somebody waits") {
  ReadBarrier barrier(milliseconds(50));
  const Ticket read = barrier.take();
  CHECK(barrier.question(Instant()) == read);
  CHECK_FALSE(barrier.question(Instant() + milliseconds(49)));
  CHECK(barrier.question(Instant() + milliseconds(50)) == read);
  barrier.give_up(read);
  CHECK_FALSE(barrier.question(Instant() + seconds(9)));
}

}  // namespace
}  // namespace lockstep::kv
