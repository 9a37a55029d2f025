#include "core/groups/bulk.hpp"

#include "core/groups/shards_for_tests.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

Record record_with(const std::vector<Call>& calls) {
  Record record;
  for (const Call& call : calls) {
    std::string command;
    wire::encode(call, command);
    record.record.entries.push_back({{}, raft::EntryKind::command, command});
  }
  return record;
}

TEST_CASE_FIXTURE(TwoGroups, "the copy of a move is bulk, and nothing that somebody waits for") {
  const Call put = write_of(1, kv::Put{"c", "v"});
  ask(left, put);
  ask(right, Take{out});
  std::string bulk;
  const auto note = [&](const Call& call) { bulk += is_bulk(record_with({call})) ? 'b' : '-'; };
  CHECK(run_errand(right, right_id, note) ==
        "lend read_piece install read_piece install freeze read_piece install");
  CHECK(bulk == "--b-----");
  CHECK_FALSE(is_bulk(record_with({Drop{out}, put})));
  Record vote;
  CHECK_FALSE(is_bulk(vote));
  Record part;
  part.record.entries.push_back({{}, raft::EntryKind::snapshot, "state"});
  CHECK(is_bulk(part));
}

TEST_CASE("bulk waits for the next record while those come often, and keeps its place") {
  const Record bulk = record_with({Drop{}}), put = record_with({write_of(1, kv::Put{"k", "v"})});
  const Instant now;
  BulkQueue queue;
  CHECK(queue.pass(now, {bulk}) == std::vector{bulk});
  CHECK(queue.pass(now, {put}) == std::vector{put});
  CHECK(queue.pass(now + milliseconds(1), {bulk}).empty());
  CHECK(queue.due() == now + BulkQueue::longest);
  SUBCASE("one comes") {
    CHECK(queue.pass(now + milliseconds(2), {put}) == std::vector{bulk, put});
  }
  SUBCASE("none does") { CHECK(queue.pass(now + BulkQueue::longest, {}) == std::vector{bulk}); }
  CHECK_FALSE(queue.due());
}

}  // namespace
}  // namespace lockstep::groups
