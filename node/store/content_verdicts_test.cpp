#include "node/store/content_verdicts.hpp"

#include <doctest/doctest.h>

#include <set>

#include "core/base/random.hpp"
#include "node/store/store_contents.hpp"

namespace lockstep::node {
namespace {

ContentSample sample_at(std::uint64_t position, std::vector<std::uint64_t> items,
                        std::uint64_t era = 0) {
  return {{"a", "z"}, position, era, std::move(items)};
}

TEST_CASE("at equal positions, any other item is a difference") {
  const ContentSample own = sample_at(5, {1, 2}), later = sample_at(9, {});
  CHECK(judge_samples(own, sample_at(5, {2, 1}), later) == ContentVerdict::equal);
  CHECK(judge_samples(own, sample_at(5, {1}), later) == ContentVerdict::different);
  CHECK(judge_samples(own, sample_at(5, {1, 2, 3}), later) == ContentVerdict::different);
  CHECK(judge_samples(own, sample_at(9, {1, 2}), later) == ContentVerdict::different);
}

TEST_CASE("between two positions, only the items that have not changed count") {
  const ContentSample before = sample_at(5, {1, 2}), after = sample_at(9, {1, 4});
  CHECK(judge_samples(before, sample_at(7, {1, 3}), after) == ContentVerdict::equal);
  CHECK(judge_samples(before, sample_at(7, {2, 4}), after) == ContentVerdict::different);
}

TEST_CASE("samples of other positions, ranges or eras prove nothing") {
  const ContentSample before = sample_at(5, {1}), after = sample_at(9, {1});
  CHECK(judge_samples(before, sample_at(4, {}), after) == ContentVerdict::none);
  CHECK(judge_samples(before, sample_at(10, {}), after) == ContentVerdict::none);
  CHECK(judge_samples(before, {{"b", "z"}, 7}, after) == ContentVerdict::none);
  CHECK(judge_samples(before, sample_at(7, {}), sample_at(9, {1}, 1)) == ContentVerdict::none);
}

struct WrittenStore {
  WrittenStore() { store.apply(++index, kv::BeginRevisions{}); }
  void run(kv::Operation operation) {
    kv::ClientRequest request;
    request.operation = std::move(operation);
    store.apply(++index, std::move(request));
  }
  [[nodiscard]] ContentSample sample() const {
    ContentSample found = sample_of(store, 0, {"a", "z"}, {1000, 1000});
    found.position = index.value();
    return found;
  }
  kv::Store store{kv::Limits{.deduplicate = false}};
  raft::LogIndex index;
};

TEST_CASE("a store never differs from its own past, although values come back") {
  Random random{1};
  WrittenStore written;
  std::vector<ContentSample> past;
  for (int step = 0; step < 500; ++step) {
    const std::string key = std::to_string(random.below(5));
    written.run(random.below(3) == 0 ? kv::Operation(kv::Delete{key})
                                     : kv::Put{key, std::to_string(random.below(2))});
    past.push_back(written.sample());
    const std::size_t middle = random.below(past.size()), first = random.below(middle + 1);
    REQUIRE(judge_samples(past[first], past[middle], past.back()) == ContentVerdict::equal);
  }
}

TEST_CASE("slices of any size cover each item of a store once") {
  WrittenStore written;
  for (const char* key : {"a", "ab", "k", "\xFF"}) {
    written.run(kv::Put{key, "v"});
    written.store.restore({kv::SavedGuarded{key, {{}, "v"}}});
  }
  for (const std::uint64_t id : {7U, 300U})
    written.store.restore({kv::SavedToken{kv::TokenId(id), {}}});
  const std::vector<std::uint64_t> all = written.sample().items;
  REQUIRE(std::set(all.begin(), all.end()).size() == 2 + 2 + 4 + 4);
  for (const SampleLimit limit : {SampleLimit{1, 1000}, SampleLimit{5, 1000}, SampleLimit{99, 1}}) {
    std::vector<std::uint64_t> found;
    std::size_t slices = 0;
    for (ContentRange rest = extent_of(written.store); !rest.empty(); ++slices) {
      const ContentSample slice = sample_of(written.store, 0, rest, limit);
      REQUIRE_FALSE(slice.range.empty());
      CHECK(sample_of(written.store, 0, slice.range, {1000, 1000}).items == slice.items);
      found.insert(found.end(), slice.items.begin(), slice.items.end());
      rest.from = slice.range.to;
    }
    CHECK(found == all);
    CHECK(slices > 2);
  }
}

using Verdicts = FlatMap<NodeId, std::vector<PartVerdicts>>;

// Members with the same letter have equal stores. A '-' does not report.
Verdicts verdicts_on(std::string_view stores) {
  std::vector<NodeId> voters;
  for (std::uint32_t id = 1; id <= stores.size(); ++id) voters.emplace_back(id);
  Verdicts all;
  for (const NodeId member : voters) {
    const char own = stores[member.value() - 1];
    if (own == '-') continue;
    PartVerdicts& part = all[member].emplace_back(PartVerdicts{{}, voters});
    for (const NodeId peer : voters) {
      const char theirs = stores[peer.value() - 1];
      const ContentVerdict verdict = theirs == '-'   ? ContentVerdict::none
                                     : theirs == own ? ContentVerdict::equal
                                                     : ContentVerdict::different;
      if (peer != member) part.peers.push_back({peer, verdict, peer.value()});
    }
  }
  return all;
}

std::string summary_on(std::string_view stores) {
  ContentHealth health = summarise_contents(verdicts_on(stores), {});
  const ContentSummary& summary = health.by_name["store"];
  CHECK(health.problems.empty() == summary.differing.empty());
  std::string text(content_state_names[static_cast<std::size_t>(summary.state)]);
  for (const NodeId member : summary.differing) text += " " + std::to_string(member.value());
  return text;
}

TEST_CASE("the members that most voters contradict are named, or else both sides") {
  CHECK(summary_on("aba") == "different 2");
  CHECK(summary_on("aabab") == "different 3 5");
  CHECK(summary_on("ab-") == "different 1 2");
  CHECK(summary_on("aabb") == "different 1 2 3 4");
}

TEST_CASE("contents are equal only if every copy has been compared") {
  CHECK(summary_on("aaa") == "equal");
  CHECK(summary_on("aa-") == "partly_compared");
  CHECK(summary_on("a--") == "not_compared");
  CHECK(summary_on("a") == "not_compared");

  Verdicts verdicts = verdicts_on("aaa");
  CHECK(summarise_contents(verdicts, {}).by_name["store"].age_seconds == 3U);
  verdicts.erase(NodeId(3));  // it has stopped since the others compared it
  groups::ClusterHealth cluster;
  cluster.groups[groups::GroupId(1)];
  ContentHealth health = summarise_contents(verdicts, cluster);
  CHECK(health.by_name["store"].state == ContentState::partly_compared);
  REQUIRE(health.by_name.contains("groups"));
  CHECK(health.by_name["groups"].state == ContentState::not_compared);
}

}  // namespace
}  // namespace lockstep::node
