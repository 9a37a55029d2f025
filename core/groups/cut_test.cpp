#include <doctest/doctest.h>

#include "core/groups/merged_store.hpp"
#include "core/groups/shards_for_tests.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

struct OwnedKeys : TwoGroups {
  static constexpr kv::TokenId token{9};

  static kv::ClientRequest put_both() {
    const kv::Transaction both{.then = {{kv::Verb::put, "d", "1"}, {kv::Verb::put, "x", "1"}}};
    return write_of(1, kv::Authorized{token, false, 0, both, kv::Budget{}});
  }
  // What the token owns in the merged store.
  [[nodiscard]] std::uint64_t merged_keys() const {
    MergedStore merged;
    merged.add(left_id, left.shards().tables());
    merged.add(right_id, right.shards().tables());
    merged.resolve();
    kv::Store whole;
    whole.restore({kv::SavedRevisions{kv::Revision(1)}});
    for (const GroupId id : {left_id, right_id}) {
      kv::Store store = (id == left_id ? left : right).shards().store();
      store.begin_scan();
      for (auto part = store.next_part(1); !part.empty(); part = store.next_part(1)) {
        merged.filter(id, part);
        whole.restore(std::move(part));
      }
    }
    for (auto part = merged.next_write(); !part.empty(); part = merged.next_write())
      whole.restore(std::move(part));
    CHECK(whole.stamps().weight() == whole.stamps().weight(token));
    return whole.stamps().weight(token) / kv::weight_of("d", 1);
  }
};

TEST_CASE_FIXTURE(OwnedKeys, "the merged store is whole at each step of a transaction and a move") {
  const auto has_both = [this](const Call& /*next*/) { CHECK(merged_keys() == 2); };
  ask(left, put_both());
  run_errand(left, left_id, [this](const Call& /*next*/) { CHECK(merged_keys() == 0); });
  run_errand(left, left_id, has_both);
  ask(right, Take{out});
  run_errand(right, right_id, has_both);
  CHECK(merged_keys() == 2);
}

TEST_CASE_FIXTURE(TwoGroups, "a cut fails after a new entry, and an abandoned pause ends") {
  const Config config;
  const auto succeeds = [&](CutStep step, std::uint64_t applied) {
    const CutSource::Context context{Instant(), config, NodeId(1), raft::LogIndex(applied), true};
    const CutCall call{left_id, 1, step, NodeId(1), raft::LogIndex(5)};
    return std::get<CutReply>(left.answer_cut(context, call)).succeeded;
  };
  REQUIRE(succeeds(CutStep::pause, 5));
  CHECK(left.is_paused());
  SUBCASE("unchanged") { CHECK(succeeds(CutStep::resume, 5)); }
  SUBCASE("changed") { CHECK_FALSE(succeeds(CutStep::resume, 6)); }
  SUBCASE("abandoned") { left.expire_cut(Instant() + config.patience()); }
  CHECK_FALSE(left.is_paused());
}

TEST_CASE("a row without an owner keeps its older encoding") {
  Row row{"k", "v", kv::Revision(2), kv::LeaseId(3)};
  std::string plain, extended;
  wire::encode(row, plain);
  CHECK(plain == "\1k\1\1v\2\3");
  row.owner = OwnedKeys::token;
  wire::encode(row, extended);
  CHECK(wire::decode<Row>(extended) == row);
  REQUIRE(wire::decode_over(plain, row));
  CHECK(row.owner == kv::anybody);
}

}  // namespace
}  // namespace lockstep::groups
