#include "core/groups/walk.hpp"

#include "core/groups/shards_for_tests.hpp"

namespace lockstep::groups {
namespace {

struct Walked : TwoGroups {
  std::uint64_t serial = 0;
  std::string calls;  // of the latest walk

  void put(const std::string& key, kv::LeaseId lease = {}) {
    const Call call = write_of(
        ++serial,
        kv::Authorized{.action = kv::Transaction{.then = {{kv::Verb::put, key, "v", lease}}}});
    ask(owner_for(call), call);
  }
  kv::Result walk(kv::Action action) {
    Walk one = Walk::of(kv::Authorized{.action = std::move(action)}).value();
    calls.clear();
    for (Call call = one.first();;) {
      calls += (calls.empty() ? "" : " ") + std::string(alternative_name(call));
      auto next = one.next(ask(owner_for(call), call)).value();
      if (auto* const result = std::get_if<kv::Result>(&next)) return std::move(*result);
      call = std::get<Call>(next);
    }
  }
  // "a b +": these keys, and more.
  std::string list(const kv::Range& range) {
    const auto page = std::get<kv::Page>(walk(range));
    std::string text;
    for (const kv::Item& item : page.items) text += item.key + " ";
    return text + std::to_string(page.count) + (page.more_after ? ">" + *page.more_after : "");
  }
  // "a@2 ..5"
  std::string follow(std::uint64_t after) {
    const kv::Result result = walk(kv::Follow{{"", true}, kv::Revision(after)});
    const auto* const followed = std::get_if<kv::Followed>(&result);
    if (followed == nullptr) return "too_old";
    std::string text;
    for (const kv::Change& one : followed->changes)
      text += one.key + "@" + std::to_string(one.revision.value()) + " ";
    return text + ".." + std::to_string(followed->upto.value());
  }
};

TEST_CASE_FIXTURE(Walked, "pages go over groups, and say exactly whether there is more") {
  for (const char* key : {"a", "d", "x", "\xff\xff"}) put(key);
  const kv::Span all{"", true};
  CHECK(list({all, kv::Detail::keys, "", 3}) == "a d x 3>x");
  CHECK(list({all, kv::Detail::keys, "", 2}) == "a d 2>d");
  CHECK(list({all, kv::Detail::keys, "d", 2}) == "x \xff\xff 2");
  CHECK(list({all, kv::Detail::count, "", 2}) == "2>d");
  CHECK(list({all, kv::Detail::count, "", 4}) == "4");
  CHECK(list({{"\xff", true}}) == "\xff\xff 1");
  CHECK(list({{"a", true}, kv::Detail::keys, "z"}) == "0");
  CHECK(calls == "scan");
}

TEST_CASE_FIXTURE(Walked, "a quiet group is raised, so that what it does next is after the page") {
  for (const char* key : {"a", "b", "c"}) put(key);
  CHECK(std::get<kv::Page>(walk(kv::Range{{"", true}, {}, "", 1})).revision == kv::Revision(4));
  CHECK(calls == "scan scan scan scan raise scan");
  put("x");
  CHECK(follow(4) == "x@5 ..5");
  CHECK(follow(1000) == "..1000");
  CHECK(left.shards().tables().revision == kv::Revision(5));
}

TEST_CASE_FIXTURE(Walked, "changes go with their keys, and a transaction is told whole") {
  put("d");
  carry_out(out);
  put("d");
  CHECK(follow(1) == "d@2 d@3 ..3");
  ask(left, write_of(++serial,
                     kv::Authorized{.action = kv::Transaction{
                                        .then = {{kv::Verb::put, "a"}, {kv::Verb::put, "x"}}}}));
  run_errand(left, left_id);
  run_errand(left, left_id, [&](const Call& call) {
    if (std::holds_alternative<Commit>(call)) CHECK(follow(3) == "..4");
  });
  CHECK(follow(3).starts_with("a@6 x@6 .."));
  for (int i = 0; i < 40; ++i) put("x");
  CHECK(follow(3) == "too_old");
}

TEST_CASE_FIXTURE(Walked, "the keys of a lease go in every group, also behind a move") {
  const kv::LeaseId lease(9);
  for (const char* key : {"a", "d", "x"}) put(key, lease);
  put("b");
  carry_out(out);
  walk(kv::RevokeLease{lease});
  CHECK(list({{"", true}}) == "b 1");
  CHECK((left.shards().leases().empty() && right.shards().leases().empty()));
}

TEST_CASE_FIXTURE(Walked, "the keys of a lease are not told past a lock, which may bring it one") {
  ask(right, Prepare{{"a", left_id, {}}, {"x"}});
  const KeysOf keys{kv::LeaseId(9)};
  CHECK(std::get<Scanned>(ask(right, Scan{{"m", ""}, {}, keys})).to == "x");
  CHECK(ask(right, Scan{{"x", ""}, {}, keys}) == Outcome(Later{Delay::locked}));
}

TEST_CASE_FIXTURE(Walked, "a shard that is too heavy is split behind half of the limit") {
  for (const char* key : {"a", "b", "c", "d", "e"}) put(key);
  const std::uint64_t one = kv::weight_of("a", 1);
  CHECK(ask(left, Weigh{{"", "m"}, 5 * one}) == Outcome(Done{}));
  CHECK(ask(left, Weigh{{"", "m"}, 4 * one}) == Outcome(SplitShard{"c"}));
  CHECK(ask(left, Weigh{{"e", "m"}, 1}) == Outcome(Done{}));
}

}  // namespace
}  // namespace lockstep::groups
