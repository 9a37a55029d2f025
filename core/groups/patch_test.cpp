#include "core/groups/patch.hpp"

#include "core/agenda/procedure.hpp"
#include "core/base/random.hpp"
#include "core/groups/cluster_for_tests.hpp"
#include "core/groups/merged_store.hpp"
#include "core/groups/shards_for_tests.hpp"

namespace lockstep::groups {
namespace {

std::string random_text(Random& random, std::uint64_t size, std::uint64_t letters) {
  std::string text;
  while (text.size() < size) text += static_cast<char>(random.below(letters));
  return text;
}

TEST_CASE("a patch gives back the wanted string, after any edits of its base") {
  Random random(1);
  int patches = 0;
  for (int round = 0; round < 500; ++round) {
    const std::uint64_t letters = round % 2 == 0 ? 2 : 256;
    const std::string base = random_text(random, random.below(600), letters);
    std::string wanted = base;
    for (std::uint64_t edits = random.below(5); edits > 0; --edits) {
      const std::string added = random_text(random, random.below(30), letters);
      const std::uint64_t place = random.below(wanted.size() + 1);
      wanted.replace(place, random.below(30), added);
    }
    const auto patch = make_patch(base, wanted);
    if (!patch) continue;
    ++patches;
    CHECK(patch->size() < wanted.size());
    CHECK(apply_patch(base, *patch) == wanted);
  }
  CHECK(patches > 450);
}

TEST_CASE("the stored form of a patch stays as it is, and damaged patches are refused") {
  using namespace std::string_literals;
  CHECK(make_patch("0123456789", "23456789xxxxxxxx") == "\x0a\x11\x08\x02x\x0f\x01"s);
  CHECK(apply_patch("0123456789", "\x0a\x11\x08\x02x\x0f\x01") == "23456789xxxxxxxx");
  CHECK_FALSE(make_patch("", "nothing to copy").has_value());
  CHECK_FALSE(make_patch("", std::string(largest_patched + 1, 'x')).has_value());
  // Empty, another base, a short literal, no distance, distances 0 and 4, and too large a result.
  for (const std::string& patch : {""s, "\x04"s, "\x03\x04x"s, "\x03\x05"s, "\x03\x05\x00"s,
                                   "\x03\x05\x04"s, "\x03\xff\xff\x7f\x01"s})
    CHECK_FALSE(apply_patch("abc", patch).has_value());
}

TEST_CASE("a packed entry keeps its call and its floor, and older versions refuse it") {
  const Call call = Prepare{{"events/ana/feed", GroupId(1), kv::Revision(5)},
                            {"events/ana/feed", "events/ana/usage", "events/anabel/feed"}};
  for (const kv::Revision floor : {kv::Revision(), kv::Revision(70000)}) {
    std::string bytes;
    wire::encode(pack_entry(call, floor).value(), bytes);
    const LoggedCall logged = decode_entry(bytes).value();
    CHECK(logged.call == call);
    CHECK(logged.floor == floor);
    CHECK_FALSE(wire::decode<Call>(bytes).has_value());
    CHECK_FALSE(decode_entry(std::string_view(bytes).substr(0, bytes.size() - 1)).has_value());
  }
  CHECK_FALSE(pack_entry(write_of(1, kv::Put{"k", std::string(500, 'v')}), {}).has_value());
}

kv::Authorized command_of(const std::string& person, agenda::Wish wish) {
  return {.action = agenda::procedure_of({0, person, std::move(wish)})};
}

agenda::Save meeting_with_zoe(int number) {
  agenda::Save save{"ana~" + std::to_string(number), {}, {"zoe"}};
  save.plan.length = 3600;
  return save;
}

// Ana and Zoe are in different groups, and have many meetings.
struct BusyPair {
  TestCluster cluster;
  std::size_t bytes = 0, packed = 0, patches = 0;  // in the logs

  explicit BusyPair(std::uint32_t level)
      : cluster(1, TestCluster::layout({{1}, {1}, {1}}, {{"", 1}, {"events/m", 2}}), level) {
    for (const char* person : {"ana", "zoe"})
      cluster.revision_of(cluster.begin(1, command_of(person, agenda::Enrol{})));
    for (int number = 0; number < 40; ++number)
      cluster.revision_of(cluster.begin(1, command_of("ana", meeting_with_zoe(number))));
    cluster.run(seconds(1));
    for (const GroupId group : {GroupId(1), GroupId(2)}) {
      const raft::Log& log = cluster.node(1).replica(group)->raft().log();
      for (raft::LogIndex index(1); index <= log.last_index(); ++index) count(log.entry(index));
    }
  }
  void count(const raft::Entry& entry) {
    if (entry.kind != raft::EntryKind::command) return;
    bytes += entry.command.size();
    packed += entry.command.view().front() == PackedEntry::marker;
    const Call call = decode_entry(entry.command.view()).value().call;
    if (const auto* commit = std::get_if<Commit>(&call)) {
      for (const Intent& intent : commit->intents) patches += intent.is_patch;
    }
  }
  [[nodiscard]] const kv::Data& data(std::uint32_t group) const {
    return cluster.node(1).replica(GroupId(group))->state().shards().store().data();
  }
};

TEST_CASE("only level 7 packs entries, which halves the log and stores the same calendars") {
  const BusyPair before(raft::redundancy_level), after(raft::packed_entries_level);
  CHECK(before.packed + before.patches == 0);
  CHECK(after.packed > 40);
  CHECK(after.patches > 40);
  CHECK(2 * after.bytes < before.bytes);
  CHECK(agenda::decoded<agenda::Feed>(after.data(2).at("events/zoe/feed")).value().number == 40);
  CHECK(after.data(1) == before.data(1));
  CHECK(after.data(2) == before.data(2));
}

TEST_CASE_FIXTURE(TwoGroups, "a decided patch is applied by its commit and by a backup") {
  ask(right, write_of(1, kv::Put{"x", "the old value of the key"}));
  const kv::Transaction wish{.then = {{kv::Verb::get, "d"}, {kv::Verb::get, "x"}}};
  const auto id = std::get<Underway>(ask(left, write_of(2, kv::Authorized{.action = wish}))).id;
  const auto locked = std::get<Prepared>(ask(right, Prepare{id, {"x"}})).keys;
  std::string expected = "the new value of the key";
  Decide decision{id, kv::Done{}, {{"x", locked.at(0).ticket, true, expected, kv::Revision(99)}}};
  use_patches(decision, locked);
  REQUIRE(decision.intents.at(0).is_patch);
  SUBCASE("that fits") {}
  SUBCASE("unless it is for another value") {
    decision.intents.at(0).value = make_patch("the value of the key", expected).value();
    expected = "the old value of the key";
  }
  ask(left, decision);

  MergedStore merged;
  merged.add(left_id, left.shards().tables());
  merged.add(right_id, right.shards().tables());
  merged.resolve();
  kv::Store scanned = right.shards().store();
  scanned.begin_scan();
  std::vector<std::string> values;
  const auto keep = [&](const std::vector<kv::Saved>& part) {
    for (const kv::Saved& saved : part) {
      if (const auto* row = std::get_if<kv::SavedValue>(&saved)) values.push_back(row->value);
    }
  };
  for (auto part = scanned.next_part(1000); !part.empty(); part = scanned.next_part(1000)) {
    merged.filter(right_id, part);
    keep(part);
  }
  keep(merged.next_write());
  CHECK(values == std::vector{expected});

  CHECK(run_errand(left, left_id) == "commit forget");
  CHECK(get(right, "x") == expected);
}

}  // namespace
}  // namespace lockstep::groups
