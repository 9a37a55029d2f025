#include "core/groups/page_reader.hpp"

#include "core/base/random.hpp"
#include "core/groups/shards_for_tests.hpp"
#include "core/groups/subscriptions.hpp"

namespace lockstep::groups {
namespace {

// Compares pages with the history of all keys, while writes and moves come between the calls.
struct ListedGroups : TwoGroups {
  Random random{1};
  std::map<std::string, std::map<kv::Revision, kv::Item>> history;
  std::uint64_t serial = 0;
  MapNumber moves{1};

  void write(const kv::Step& step) {
    ++serial;
    const Call call = kv::ClientRequest{kv::SessionId(1), kv::Serial(serial), kv::Serial(serial),
                                        kv::Authorized{.action = kv::Transaction{.then = {step}}}};
    State& group = owner_for(call);
    ask(group, call);
    kv::Item item = group.shards().store().item(step.key);
    item.key = step.key;
    history[step.key][group.shards().tables().revision] = std::move(item);
  }
  void disturb() {
    const std::string key(1, "abcdefgnopq"[random.below(11)]);
    switch (random.below(12)) {
      case 0:
      case 1: return write({kv::Verb::put, key, std::to_string(serial), kv::LeaseId(serial % 3)});
      case 2:
      case 3: return write({kv::Verb::append, key, "+"});
      case 4:
      case 5:
      case 6: return write({kv::Verb::erase, key});
      case 7: {
        Move move = left.shards().serves("c") ? out : back;
        move.number = ++moves;
        return carry_out(move);
      }
      default: return;
    }
  }
  Outcome answer(const Call& call) {
    State& group = owner_for(call);
    const auto* const subscribe = std::get_if<Subscribe>(&call);
    if (subscribe == nullptr) return ask(group, call);
    ask(group, Raise{subscribe->range.from, subscribe->floor});
    Subscriptions waiting(left_id);
    Subscriptions::Out told;
    waiting.update(raft::LogIndex(1), group, told);
    waiting.add({}, *subscribe, {}, group, told);
    return told.answers.at(0).second;
  }
  kv::Page list(kv::Detail detail, std::uint32_t limit, const auto& meanwhile) {
    PageReader reader({}, detail, limit);
    for (Call call = reader.call();;) {
      auto next = reader.next(answer(call)).value();
      if (auto* const result = std::get_if<kv::Result>(&next)) return std::get<kv::Page>(*result);
      call = std::get<Call>(next);
      meanwhile();
    }
  }
  [[nodiscard]] std::vector<kv::Item> items_at(kv::Revision position, kv::Detail detail) const {
    std::vector<kv::Item> items;
    for (const auto& [key, versions] : history) {
      const auto later = versions.upper_bound(position);
      if (later == versions.begin() || std::prev(later)->second.revision == kv::Revision{})
        continue;
      items.push_back(std::prev(later)->second);
      if (detail != kv::Detail::values) items.back().value.clear();
    }
    return items;
  }
};

TEST_CASE_FIXTURE(ListedGroups, "a page has exactly the first keys of its position") {
  for (int round = 0; round < 600; ++round) {
    CAPTURE(round);
    const kv::Detail detail =
        random.pick(std::vector{kv::Detail::values, kv::Detail::keys, kv::Detail::count});
    const auto limit = static_cast<std::uint32_t>(1 + random.below(9));
    const kv::Page page = list(detail, limit, [this] {
      disturb();
      disturb();
    });
    for (const State* group : {&left, &right})
      REQUIRE(group->shards().tables().revision >= page.revision);
    std::vector<kv::Item> expected = items_at(page.revision, detail);
    if (expected.size() > limit) {
      expected.resize(limit);
      REQUIRE(page.more_after == expected.back().key);
    }
    REQUIRE(page.count == expected.size());
    if (detail == kv::Detail::count) expected.clear();
    REQUIRE(page.items == expected);
  }
}

TEST_CASE_FIXTURE(ListedGroups, "a page is read again if the feed has lost the changes") {
  bool has_written = false;
  const kv::Page page = list(kv::Detail::values, 2, [&] {
    if (std::exchange(has_written, true)) return;
    for (const char* key : {"a", "x"}) write({kv::Verb::put, key, std::string(5000, 'v')});
  });
  CHECK(page.count == 2);
  CHECK_FALSE(page.more_after);
}

TEST_CASE_FIXTURE(ListedGroups, "a page over several groups ends at the limit of its bytes") {
  const std::string large(kv::page_bytes * 2 / 5, 'v');
  for (const char* key : {"a", "x", "y"}) write({kv::Verb::put, key, large});
  CHECK(list(kv::Detail::values, 9, [] {}).more_after == "x");
  for (const char* key : {"b", "c"}) write({kv::Verb::put, key, large});
  CHECK(list(kv::Detail::values, 9, [] {}).more_after == "b");
}

}  // namespace
}  // namespace lockstep::groups
