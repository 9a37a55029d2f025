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

TEST_CASE_FIXTURE(TwoGroups,
                  "a copy rests by its bytes, and longer beside clients unless it chases") {
  const Config config{
      .raft = {}, .map_members = {}, .limits = {}, .piece_bytes = 10, .move_bytes_per_s = 1000};
  ask(left, write_of(1, kv::Put{"c", "small"}));
  ask(left, write_of(2, kv::Put{"d", std::string(50, 'v')}));
  ask(right, Take{out});
  Errand fetch(duties_of(right_id, right, {}).front(), right);
  Call call = fetch.first();
  const auto go_on = [&] { call = fetch.next(ask(owner_for(call), call)).value(); };
  const auto rests_after_piece = [&] {
    go_on();
    CHECK(fetch.rest_before(call, config, true) == Duration());
    go_on();
    return std::pair(fetch.rest_before(call, config, false), fetch.rest_before(call, config, true));
  };
  go_on();
  CHECK(rests_after_piece() == std::pair(milliseconds(10), milliseconds(160)));
  ask(left, write_of(3, kv::Put{"e1", "late"}));
  ask(left, write_of(4, kv::Put{"e2", "late"}));
  CHECK(rests_after_piece() == std::pair(milliseconds(50), milliseconds(800)));
  CHECK(rests_after_piece() == std::pair(milliseconds(10), milliseconds(10)));
  CHECK(rests_after_piece() == std::pair(Duration(), Duration()));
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
