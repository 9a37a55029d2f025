// Appends that overtake each other on their way to a follower.
#include "core/raft/early_appends.hpp"

#include <algorithm>
#include <numeric>

#include "core/raft/server_for_tests.hpp"

using namespace lockstep;
using namespace lockstep::raft;

namespace {

// Follows n2 in term 1 with one entry.
Server follower_with_one_entry() {
  Server server(plain(), disk_of(1, n2, {1}));
  server.receive(n2, append(1, 1, 1));
  return server;
}

// Has three entries at 2 ms, and a reordering window of 4 ms.
Server follower_that_saw_reordering() {
  Server server = follower_with_one_entry();
  server.receive(n2, append(1, 2, 1, {command(1)}));
  server.now = server.now + milliseconds(2);
  server.receive(n2, append(1, 1, 1, {command(1)}));
  server.all_persisted();
  return server;
}

}  // namespace

TEST_CASE("the first gap is reported at once, and the early append is still used") {
  Server server = follower_with_one_entry();
  check_effects(server.receive(n2, append(1, 2, 1, {command(1, "b")})),
                {send(n2, rejected(1, 2, 1, 1))});
  check_effects(server.receive(n2, append(1, 1, 1, {command(1, "a")})),
                {persist(1, n2, 2, {command(1, "a"), command(1, "b")})});
  check_effects(server.all_persisted(), {send(n2, accepted(1, 3))});
}

TEST_CASE("a gap that closes within the reordering window is not reported") {
  Server server = follower_that_saw_reordering();
  check_effects(server.receive(n2, append(1, 5, 1, {command(1, "c")})),
                {set(Timer::heartbeat, 1, milliseconds(6))});
  check_effects(server.receive(n2, append(1, 4, 1, {command(1, "b")})), {});
  check_effects(server.receive(n2, append(1, 3, 1, {command(1, "a")})),
                {persist(1, n2, 4, {command(1, "a"), command(1, "b"), command(1, "c")})});
  check_effects(server.all_persisted(), {send(n2, accepted(1, 6))});
  check_effects(server.ring(server.heartbeat), {});
}

TEST_CASE("a gap that outlasts the reordering window is reported, and the window narrows") {
  Server server = follower_that_saw_reordering();
  server.receive(n2, append(1, 4, 1, {command(1)}));
  check_effects(server.ring(server.heartbeat), {send(n2, rejected(1, 4, 3, 1))});
  check_effects(server.receive(n2, append(1, 5, 1)), {send(n2, rejected(1, 5, 3, 1))});
  server.receive(n2, append(1, 3, 1, entries_of({1, 1})));
  check_effects(server.receive(n2, append(1, 6, 1, {command(1)})),
                {set(Timer::heartbeat, 2, milliseconds(6) + microseconds(3500))});
}

TEST_CASE("an early heartbeat confirms its round, and acknowledges only durable entries") {
  Server server = follower_that_saw_reordering();
  server.receive(n2, append(1, 3, 1, {command(1)}));
  check_effects(server.receive(n2, append(1, 9, 1, {}, 9, 7)),
                {set(Timer::heartbeat, 1, milliseconds(6)), send(n2, accepted(1, 3, 7))});
  CHECK(server.raft.commit() == LogIndex(0));
}

TEST_CASE("a busy leader's heartbeat that overtakes an append widens the window") {
  Server server = follower_with_one_entry();
  check_effects(server.receive(n2, append(1, 5, 1)),
                {set(Timer::heartbeat, 1, microseconds(6250)), send(n2, accepted(1, 1))});
  server.now = server.now + milliseconds(5);
  server.receive(n2, append(1, 1, 1, entries_of({1, 1, 1, 1})));
  check_effects(server.receive(n2, append(1, 6, 1, {command(1)})),
                {set(Timer::heartbeat, 2, milliseconds(15))});
}

TEST_CASE("the gap before a heartbeat is reported at once if little is in flight") {
  Server server = follower_with_one_entry();
  check_effects(server.receive(n2, append(1, 4, 1)), {send(n2, rejected(1, 4, 1, 1))});

  Server large = follower_with_one_entry();
  large.receive(n2, append(1, 1, 1, {command(1, std::string(1000, 'x'))}));
  check_effects(large.receive(n2, append(1, 3, 1)),
                {set(Timer::heartbeat, 1, microseconds(6250)), send(n2, accepted(1, 1))});
}

TEST_CASE("the repair of a lost last append does not widen the window") {
  Server server = follower_with_one_entry();
  server.receive(n2, append(1, 5, 1));
  check_effects(server.ring(server.heartbeat), {send(n2, rejected(1, 5, 1, 1))});
  server.now = server.now + milliseconds(2);
  server.receive(n2, append(1, 1, 1, entries_of({1, 1, 1, 1})));
  check_effects(server.receive(n2, append(1, 6, 1, {command(1)})),
                {send(n2, rejected(1, 6, 5, 1))});
}

TEST_CASE("a retransmission does not widen the reordering window") {
  for (const AppendEntries& repair :
       {append(1, 1, 1, entries_of({1, 1})), append(1, 1, 1, {command(1)}, 2)}) {
    Server server = follower_with_one_entry();
    server.receive(n2, append(1, 2, 1, {command(1)}));
    server.now = server.now + milliseconds(2);
    server.receive(n2, repair);
    check_effects(server.receive(n2, append(1, 4, 1, {command(1)})),
                  {send(n2, rejected(1, 4, 3, 1))});
  }
}

TEST_CASE("the early appends of a term are forgotten in the next term") {
  Server server = follower_that_saw_reordering();
  server.receive(n2, append(1, 4, 1, {command(1, "old")}));
  server.receive(n3, append(2, 3, 1, {command(1)}));
  CHECK(server.raft.log().last_index() == LogIndex(4));
}

TEST_CASE("early appends are limited in number and in bytes") {
  EarlyAppends many;
  for (std::uint64_t prev = 1; prev <= EarlyAppends::max_appends; ++prev)
    CHECK(many.keep({}, append(1, prev, 1), 1000));
  CHECK_FALSE(many.keep({}, append(1, 1000, 1), 1000));

  EarlyAppends large;
  CHECK(large.keep({}, append(1, 5, 1, {command(1, std::string(1000, 'x'))}), 1000));
  CHECK_FALSE(large.keep({}, append(1, 6, 1, {command(1)}), 1000));
  CHECK_FALSE(large.take(LogIndex(4)));
  CHECK(large.take(LogIndex(5)));
  CHECK(large.keep({}, append(1, 6, 1, {command(1)}), 1000));
}

TEST_CASE("appends give the same log in every order of arrival") {
  const std::vector<Entry> entries{command(1, "a"), command(1, "b"), command(1, "c"),
                                   command(1, "d"), command(1, "e")};
  const std::vector<AppendEntries> appends{
      append(1, 1, 1, {entries[0]}), append(1, 2, 1, {entries[1], entries[2]}),
      append(1, 2, 1, {entries[1]}), append(1, 4, 1), append(1, 4, 1, {entries[3], entries[4]})};
  std::vector<std::size_t> order(appends.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    Server server = follower_with_one_entry();
    for (const std::size_t next : order) server.receive(n2, appends[next]);
    const auto log = server.raft.log().slice(LogIndex(2), 99);
    CHECK(std::vector(log.begin(), log.end()) == entries);
    const Out answers = server.all_persisted();
    CHECK(std::count(answers.begin(), answers.end(), send(n2, accepted(1, 6))) == 1);
  } while (std::next_permutation(order.begin(), order.end()));
}

TEST_CASE("a leader does not delay an append that already has 16 KiB") {
  Server server;
  server.lead();
  server.everything_accepted();
  std::size_t longest = 0;
  for (std::uint64_t id = 1; id <= 400; ++id) {
    for (const auto& effect : server.request(id, Propose{std::string(4096, 'x')})) {
      if (const auto* sent = std::get_if<Send<Message>>(&effect))
        longest = std::max(longest, std::get<AppendEntries>(sent->message).entries.size());
    }
  }
  CHECK(longest == 4);
}
