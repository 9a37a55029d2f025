#include "core/groups/moves.hpp"

#include "core/groups/shards_for_tests.hpp"

namespace lockstep::groups {
namespace {

TEST_CASE_FIXTURE(TwoGroups, "a range is served while it is copied, and by nobody once frozen") {
  std::uint64_t serial = 0;
  for (const char* key : {"b", "c", "d", "f"}) ask(left, write_of(++serial, kv::Put{key, "old"}));
  ask(right, Take{out});
  int pieces = 0;
  const std::string calls = run_errand(right, right_id, [&](const Call& call) {
    const auto* const install = std::get_if<Install>(&call);
    if (install == nullptr) return;
    CHECK(get(right, "d") == "later");
    CHECK(get(left, "b") == "old");
    CHECK(get(left, "d") == (install->piece.last ? "elsewhere" : "old"));
    if (++pieces != 2) return;
    ask(left, write_of(++serial, kv::Delete{"c"}));
    ask(left, write_of(++serial, kv::Put{"e", "new"}));
  });
  CHECK(calls ==
        "lend read_piece install read_piece install read_piece install read_piece install freeze "
        "read_piece install");
  CHECK(right.shards().store().data() == kv::Data{{"d", "old"}, {"e", "new"}});
  CHECK(ask(left, write_of(9, kv::Put{"d", "late"})) ==
        Outcome(Elsewhere{out.range, {right_id, out.number}}));
  CHECK(ask(left, Drop{out}) == Outcome(Done{}));
  CHECK(left.shards().store().data() == kv::Data{{"b", "old"}, {"f", "old"}});
}

TEST_CASE_FIXTURE(
    TwoGroups, "a copy keeps to its rate, and yields to clients by the time that a piece takes") {
  const Config config{
      .raft = {}, .map_members = {}, .limits = {}, .piece_bytes = 10, .move_bytes_per_s = 1000};
  ask(left, write_of(1, kv::Put{"c", "small"}));
  ask(left, write_of(2, kv::Put{"d", std::string(50, 'v')}));
  ask(left, write_of(3, kv::Put{"e", ""}));
  ask(right, Take{out});
  Errand fetch(duties_of(right_id, right, {}).front(), right);
  Call call = fetch.first();
  const auto go_on = [&] { call = fetch.next(ask(owner_for(call), call)).value(); };
  const auto rest = [&](bool has_clients, int worked_ms) {
    return fetch.rest_before(call, config, has_clients, milliseconds(worked_ms));
  };
  go_on();
  go_on();
  CHECK(rest(true, 4) == Duration());  // before Install
  go_on();
  CHECK(rest(false, 4) == milliseconds(6));
  CHECK(rest(false, 30) == Duration());
  CHECK(rest(true, 30) == milliseconds(60));
  CHECK(rest(true, 500) == milliseconds(160));
  go_on();
  go_on();
  CHECK(rest(false, 0) == milliseconds(50));  // a large value
  go_on();
  go_on();
  CHECK(rest(true, 30) == Duration());  // the tail
}

TEST_CASE_FIXTURE(TwoGroups, "a move ends although writers add keys ahead of the copy") {
  std::uint64_t serial = 0;
  const auto add_keys = [&] {
    for (const std::uint64_t end = serial + 3; serial < end;) {
      ++serial;
      ask(left, write_of(serial, kv::Put{"d" + std::to_string(10'000 + serial), ""}));
    }
  };
  add_keys();
  ask(right, Take{out});
  run_errand(right, right_id, [&](const Call& /*call*/) {
    REQUIRE(serial < 2000);
    add_keys();
  });
  CHECK(right.shards().store().data() == left.shards().store().data());
}

TEST_CASE_FIXTURE(TwoGroups, "a recalled move stays cancelled, and leaves nothing at its target") {
  ask(left, write_of(1, kv::Put{"d", "1"}));
  ask(right, Take{out});
  ask(left, Lend{out});
  const Install first{out, std::get<Piece>(ask(left, ReadPiece{out, {}}))};
  ask(right, first);
  CHECK(ask(left, Recall{out, back.number}) == Outcome(Done{}));
  CHECK(ask(right, Drop{back}) == Outcome(Done{}));
  for (const Call& late : std::vector<Call>{Take{out}, Lend{out}, first, Freeze{out}, Drop{out}})
    ask(owner_for(late), late);
  CHECK(get(left, "d") == "1");
  CHECK(left.shards().tails().empty());
  CHECK(right.shards().store().data().empty());
  CHECK(right.shards().tables().arrivals.empty());
}

TEST_CASE_FIXTURE(TwoGroups, "a frozen range cannot be recalled") {
  ask(left, Lend{out});
  ask(left, Freeze{out});
  CHECK(ask(left, Recall{out, back.number}) == Outcome(Gone{}));
}

TEST_CASE_FIXTURE(TwoGroups,
                  "pieces of the tail grow, so that busy writers leave one to the freeze") {
  piece_bytes = 100;
  std::uint64_t serial = 0;
  const auto put = [&] {
    ++serial;
    ask(left, write_of(serial, kv::Put{"c" + std::to_string(serial % 100), std::string(80, 'v')}));
  };
  while (serial < 100) put();
  ask(right, Take{out});
  const std::string calls = run_errand(right, right_id, [&](const Call& /*call*/) { put(); });
  CHECK(calls.substr(calls.find("freeze")) == "freeze read_piece install");
  CHECK(right.shards().store().data() == left.shards().store().data());
}

TEST_CASE_FIXTURE(TwoGroups, "a tail that writes outrun is cut short by freezing") {
  std::uint64_t serial = 0;
  ask(right, Take{out});
  run_errand(right, right_id, [&](const Call& /*call*/) {
    REQUIRE(serial < 1000);
    for (const char* key : {"c", "d", "e"}) ask(left, write_of(++serial, kv::Append{key, "."}));
  });
  CHECK(right.shards().store().data() == left.shards().store().data());
  CHECK(right.shards().serves("c"));
}

TEST_CASE_FIXTURE(TwoGroups,
                  "every step of a move that is past does nothing, wherever the range is") {
  ask(left, write_of(1, kv::Put{"d", "1"}));
  std::vector<Call> steps{Take{out}, Drop{out}};
  ask(right, Take{out});
  run_errand(right, right_id, [&](const Call& call) { steps.push_back(call); });
  ask(left, Drop{out});
  for (int round = 0; round < 2; ++round) {
    const std::pair before(left, right);
    for (const Call& step : steps) ask(owner_for(step), step);
    CHECK(std::pair(left, right) == before);
    if (round == 0) carry_out(back);
  }
  CHECK(get(left, "d") == "1");
}

TEST_CASE_FIXTURE(TwoGroups, "no step is taken before its turn") {
  CHECK(ask(left, Freeze{out}) == Outcome(Later{Delay::moving}));
  CHECK(ask(left, ReadPiece{out, {}}) == Outcome(Later{Delay::moving}));
  CHECK(ask(right, Install{out, {}}) == Outcome(Gone{}));
  ask(left, Lend{out});
  CHECK(ask(left, Drop{out}) == Outcome(Later{Delay::moving}));
  CHECK(get(left, "d") == "none");
  ask(right, Take{out});
  const Install first{out, std::get<Piece>(ask(left, ReadPiece{out, {}}))};
  CHECK(ask(right, first) == Outcome(Done{}));
  CHECK(ask(right, first) == Outcome(Gone{}));
}

TEST_CASE_FIXTURE(TwoGroups, "a write that is repeated behind its key takes effect once") {
  const auto first = write_of(1, kv::Append{"d", "x"});
  auto second = write_of(2, kv::Append{"d", "y"});
  ask(left, first);
  second.acknowledged_below = second.serial;
  const Outcome answer = ask(left, second);
  carry_out(out);
  CHECK(ask(right, second) == answer);
  CHECK(ask(right, first) == Outcome(kv::Reply(kv::Stale{first.serial})));
  CHECK(get(right, "d") == "xy");
  CHECK(left.shards().tables().belongings.sessions.bytes == 0);
}

TEST_CASE_FIXTURE(TwoGroups, "a key keeps its revision in a move, and its next one is higher") {
  for (std::uint64_t serial = 1; serial < 20; ++serial)
    ask(left, write_of(serial, kv::Put{"d", "1"}));
  const kv::Revision before = left.shards().store().item("d").revision;
  carry_out(out);
  CHECK(right.shards().store().item("d").revision == before);
  ask(right, write_of(20, kv::Put{"d", "2"}));
  CHECK(right.shards().store().item("d").revision > before);
}

TEST_CASE_FIXTURE(TwoGroups, "a large range is dropped in several entries") {
  for (std::uint64_t i = 1; i <= 200; ++i)
    ask(left, write_of(i, kv::Put{"d" + std::to_string(i), ""}));
  ask(left, Lend{out});
  ask(left, Freeze{out});
  CHECK(ask(left, Drop{out}) == Outcome(Pending{}));
  CHECK(ask(left, Drop{out}) == Outcome(Done{}));
  CHECK(left.shards().store().data().empty());
}

TEST_CASE_FIXTURE(TwoGroups, "a snapshot in the middle of a move is the state at its beginning") {
  ask(left, write_of(1, kv::Put{"c", "1"}));
  ask(left, Lend{out});
  ask(left, write_of(2, kv::Put{"d", "2"}));
  const State before = left;
  State restored(left_id, {});
  left.begin_scan();
  std::uint64_t serial = 2;
  for (bool is_last = false; !is_last;) {
    ask(left, write_of(++serial, kv::Append{"d", "."}));
    const std::string part = left.next_part(1);
    is_last = part.empty();
    REQUIRE(restored.restore(part));
  }
  CHECK((restored.head() == before.head() && restored.shards() == before.shards()));
  CHECK_FALSE(State(left_id, {}).restore("rubbish"));
}

}  // namespace
}  // namespace lockstep::groups
