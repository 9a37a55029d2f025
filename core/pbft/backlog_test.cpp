#include "core/pbft/backlog.hpp"

#include <doctest/doctest.h>

#include <initializer_list>

namespace lockstep::pbft {
namespace {

// The timer is due after 100 ms, and the view timeout is 2 s.
Backlog backlog_after_steps(std::initializer_list<int> times_ms) {
  Backlog backlog(seconds(2));
  backlog.timer_set(Instant() + milliseconds(100));
  for (const int time : times_ms) backlog.step_begins(Instant() + milliseconds(time));
  return backlog;
}

int explained_intervals(Backlog& backlog, int intervals, bool is_stalled = true) {
  int explained = 0;
  for (int i = 0; i < intervals; ++i) {
    backlog.vote_arrived();
    if (backlog.explains_stall(is_stalled, milliseconds(100))) ++explained;
  }
  return explained;
}

TEST_CASE("pbft: a backlog explains a stall for a quarter of the view timeout") {
  Backlog backlog = backlog_after_steps({101, 103});
  CHECK(explained_intervals(backlog, 8) == 5);
  CHECK(explained_intervals(backlog, 1, false) == 0);
  CHECK(explained_intervals(backlog, 8) == 5);
}

TEST_CASE("pbft: a backlog explains no stall without votes, or after a view timeout") {
  Backlog backlog = backlog_after_steps({101, 103});
  CHECK_FALSE(backlog.explains_stall(true, milliseconds(100)));
  CHECK(explained_intervals(backlog, 19, false) == 0);
  CHECK(explained_intervals(backlog, 8) == 0);
}

TEST_CASE("pbft: neither a punctual timer nor a pause is a backlog") {
  for (Backlog backlog : {backlog_after_steps({10, 90, 100}), backlog_after_steps({100, 900, 900})})
    CHECK(explained_intervals(backlog, 8) == 0);
}

}  // namespace
}  // namespace lockstep::pbft
