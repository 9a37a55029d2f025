#include <doctest/doctest.h>

#include "core/base/random.hpp"
#include "core/kv/acting_store_for_tests.hpp"
#include "core/kv/plain.hpp"

namespace lockstep::kv {
namespace {

using Changes = std::vector<Change>;

TEST_CASE("what was there before revisions has the one at which they began") {
  ActingStore s;
  CHECK(s.store.item("old") == Item{{}, "0", Revision(13), {}});
  s.apply(BeginRevisions{});
  CHECK(s.store.stamps().since() == Revision(13));
  CHECK(s.store.stamps().weight() == weight_of("old", 1));
  CHECK(s.feed.horizon() == Revision(13));
}

TEST_CASE("a plain write is answered as ever, and leaves a revision and a change") {
  ActingStore s;
  CHECK(s.run(Put{"a", "1"}) == Result(Done{}));
  CHECK(s.run(CompareAndSet{"a", "2", "3"}) == Result(NotSwapped{"1"}));
  CHECK(s.run(CompareAndSet{"b", "2", "3"}) == Result(NotSwapped{}));
  CHECK(s.run(CompareAndSet{"b", std::nullopt, ""}) == Result(Swapped{}));
  CHECK(s.run(Append{"a", "x"}) == Result(Done{}));
  CHECK(s.run(Delete{"old"}) == Result(Done{}));
  CHECK(s.run(Delete{"old"}) == Result(Done{}));
  CHECK(s.store.item("a") == Item{{}, "1x", Revision(18), {}});
  CHECK(s.changes_after(Revision(13)) == Changes{{Revision(14), Happened::put, "a", "1"},
                                                 {Revision(17), Happened::put, "b", ""},
                                                 {Revision(18), Happened::append, "a", "x"},
                                                 {Revision(19), Happened::erase, "old"}});
}

TEST_CASE("a plain write is shown as one, and nothing else is") {
  for (const Operation& plain :
       {Operation(Put{"a", "1"}), Operation(Delete{"a"}), Operation(CompareAndSet{"a", {}, "1"}),
        Operation(CompareAndSet{"a", "0", "1"}), Operation(Fenced{{"b", {}}, Append{"a", "1"}})}) {
    Operation made = plain;
    make_action(made, {TokenId(7), true, 9, {}});
    CHECK(plain_form(made) == plain);
    std::get<Transaction>(std::get<Authorized>(made).action).ttl = seconds(1);
    CHECK(plain_form(made) == made);
  }
}

TEST_CASE("a transaction takes one branch, and each step sees those before it") {
  ActingStore s;
  const Transaction wish{{{"old", Test::revision_is, 13}, {"new", Test::revision_is, 0}},
                         {{Verb::get, "old"},
                          {Verb::append, "old", "1"},
                          {Verb::get, "old"},
                          {Verb::erase, "old"},
                          {Verb::get, "old"},
                          {Verb::put, "new", "n"}},
                         {{Verb::get, "new"}}};
  const Result first = Committed{
      Revision(14), true, {{{}, "0", Revision(13), {}}, {{}, "01", Revision(14), {}}, {}}};
  CHECK(s.act(wish) == first);
  const ClientRequest again{s.session, s.serial, {}, Authorized{.action = wish}};
  CHECK(s.act(wish) == Result(Committed{Revision(15), false, {{{}, "n", Revision(14), {}}}}));
  // Asked again it is told what it read, though that is gone.
  CHECK(s.apply(again) == Reply(Completed{again.serial, first}));
  s.apply(ClientRequest{s.session, Serial(99), Serial(99), Put{"a", ""}});
  CHECK(s.store.kept_bytes() == 0);
}

TEST_CASE("a transaction that is refused at its last step has done nothing") {
  ActingStore s;
  const auto refused = [&](Step last, Why why) {
    const Data before = s.store.data();
    CHECK(s.act(Transaction{.then = {{Verb::erase, "old"}, {Verb::put, "a", "1"}, std::move(last)},
                            .ttl = seconds(1)}) == Result(Refused{why}));
    CHECK(s.store.data() == before);
    CHECK(s.store.leases().size() == 0);
    CHECK(s.changes_after(Revision(13)).empty());
  };
  refused({Verb::put, "b", "", LeaseId(5)}, Why::no_lease);
  refused({Verb::append, "a", std::string(largest_value, 'x')}, Why::too_large);
  refused({Verb::put, "", ""}, Why::malformed);
  s.capacity = 1000;
  refused({Verb::put, "b", std::string(500, 'x')}, Why::store_full);
}

TEST_CASE("pages end at their limit or their bytes, and the next one goes on") {
  ActingStore s;
  for (const char* key : {"a", "b/1", "b/2", "b/3", "c"}) s.put(key, key);
  const auto page = [&](Detail detail, const char* after, std::uint32_t limit) {
    return s.store.page({{"b/", true}, detail, after, limit}, s.index);
  };
  CHECK(
      page(Detail::values, "", 2) ==
      Page{
          s.index, {{"b/1", "b/1", Revision(15), {}}, {"b/2", "b/2", Revision(16), {}}}, 2, "b/2"});
  CHECK(page(Detail::keys, "b/2", 1) == Page{s.index, {{"b/3", "", Revision(17), {}}}, 1});
  CHECK(page(Detail::count, "a", 0) == Page{s.index, {}, 3});
  CHECK(page(Detail::keys, "b/3", 0) == Page{s.index});
  CHECK(s.store.page({{"b"}}, s.index) == Page{s.index});
  s.put("b/1", std::string(page_bytes + 1, 'x'));
  CHECK(page(Detail::values, "", 0).more_after == "b/1");
  CHECK(page(Detail::keys, "", 0).count == 3);
}

TEST_CASE("a lease counts from the first tick behind its renewal, and takes its keys along") {
  ActingStore s;
  const LeaseId lease = s.grant(seconds(10));
  s.put("a", "1", lease);
  s.put("b", "1", lease);
  s.put("b", "mine");
  s.run(Append{"a", "2"});
  s.tick(seconds(60));  // passed before the grant, for all that the log knows
  s.tick(seconds(9));
  const Result kept = s.act(KeepAlive{lease});
  CHECK(kept == s.done());
  CHECK(s.store.leases().patience(s.store.time()) == milliseconds(625));
  s.tick(seconds(5));
  s.tick(milliseconds(9999));
  CHECK(s.store.leases().patience(s.store.time()) == milliseconds(1));
  CHECK(s.store.item("a").lease == lease);
  const Revision before = s.index;
  s.tick(milliseconds(1));
  CHECK(s.changes_after(before) == Changes{{s.index, Happened::expire, "a"}});
  CHECK(s.store.item("b").value == "mine");
  CHECK(s.act(KeepAlive{lease}) == Result(Refused{Why::no_lease}));
  CHECK(s.store.leases().patience(s.store.time()) == std::nullopt);
  CHECK(s.store.stamps().weight() == weight_of("old", 1) + weight_of("b", 4));
}

TEST_CASE("the token of a lock is good while that very lock is held") {
  ActingStore s;
  const auto write = [&](const Fence& fence) {
    return s.act(Transaction{.then = {{Verb::put, "x", ""}}, .fence = fence});
  };
  const LeaseId first = s.grant(seconds(1));
  s.put("locks/a", "", first);
  const Fence old = fence_of_lock("locks/a", s.index);
  CHECK(std::holds_alternative<Committed>(write(old)));
  s.act(RevokeLease{first});
  CHECK(write(old) == Result(FencedOut{}));
  s.put("locks/a", "", s.grant(seconds(1)));
  const Fence good = fence_of_lock("locks/a", s.index);
  CHECK(write(old) == Result(FencedOut{good.token}));
  CHECK(s.run(Fenced{good, Put{"x", ""}}) == Result(Done{}));
  s.put("locks/a", "without a lease");
  CHECK(write(fence_of_lock("locks/a", s.index)) == Result(FencedOut{}));
}

TEST_CASE("the first token closes a store for good") {
  ActingStore s;
  const Result unknown = Refused{Why::unknown_token};
  CHECK(s.act(AddToken{}) == Result(Refused{Why::forbidden}));
  const TokenId ops = s.add_token("ops", {.admin = true});
  CHECK(s.store.tokens().with_hash(sha256("ops")) == ops);
  CHECK(s.put("a", "1") == unknown);
  CHECK(s.run(Put{"a", "1"}) == unknown);
  CHECK(s.act(AddToken{{"ops", sha256("other"), {}}}, ops) == Result(Refused{Why::name_taken}));
  CHECK(std::holds_alternative<Committed>(s.act(RevokeToken{"ops"}, ops)));
  CHECK(s.put("a", "1", {}, ops) == unknown);
  CHECK(s.put("a", "1") == unknown);
  CHECK(s.act(AddToken{{"ops", sha256("ops"), {}}, true}, the_operator) ==
        Result(Refused{Why::name_taken}));
  s.store.begin_scan();
  CHECK(restored_from(s.store, [] {}).tokens().is_closed());
}

TEST_CASE("roles bound every key of a transaction, whichever branch is taken") {
  const Roles roles{.read = {"config/"}, .write = {"shop/"}};
  CHECK(
      allows(roles, Transaction{{{"config/a"}}, {{Verb::put, "shop/a"}}, {{Verb::get, "shop/b"}}}));
  CHECK_FALSE(allows(roles, Transaction{.conditions = {{"secret"}}}));
  CHECK_FALSE(allows(roles, Transaction{.then = {{Verb::erase, "config/a"}}}));
  CHECK_FALSE(allows(roles, Transaction{.otherwise = {{Verb::get, "secret"}}}));
  CHECK(allows(roles, Range{{"shop/a", true}}));
  CHECK_FALSE(allows(roles, Range{{"shop", true}}));
  CHECK_FALSE(allows(roles, Follow{{"", true}, {}}));
  CHECK_FALSE(allows(Roles{.read = {""}}, GrantLease{seconds(1)}));
  CHECK_FALSE(allows(Roles{.write = {""}}, RevokeToken{"a"}));
}

TEST_CASE("leases and sessions are their token's") {
  ActingStore s;
  const TokenId a = s.add_token("a", {.write = {"a/"}}), b = s.add_token("b", {.write = {"b/"}});
  const LeaseId lease = s.grant(seconds(1), a);
  const Result forbidden = Refused{Why::forbidden};
  CHECK(s.act(RevokeLease{lease}, b) == forbidden);
  CHECK(s.act(KeepAlive{lease}, b) == forbidden);
  CHECK(s.put("b/1", "", lease, b) == forbidden);

  const SessionId own = std::get<SessionOpened>(s.apply(OpenSession{})).session;
  const auto request = [](SessionId session, TokenId by, const char* key) {
    return ClientRequest{
        session, Serial(1), {}, Authorized{by, true, 0, Transaction{.then = {{Verb::get, key}}}}};
  };
  CHECK_FALSE(s.store.may_join(request(own, b, "b/1")));
  CHECK(std::holds_alternative<Completed>(s.apply(request(own, a, "a/1"))));
  CHECK(s.apply(request(own, b, "b/1")) == Reply(SessionExpired{Serial(1), own}));
  CHECK(s.store.known(request(own, b, "b/1")) == Reply(SessionExpired{Serial(1), own}));
  CHECK(s.apply(request(s.session, a, "a/1")) == Reply(SessionExpired{Serial(1), s.session}));
}

TEST_CASE("a full store and a token at its bytes take what adds nothing") {
  ActingStore s;
  const TokenId a = s.add_token("a", {.write = {""}}, weight_of("k", 10));
  const auto is_done = [](const Result& result) {
    return std::holds_alternative<Committed>(result);
  };
  CHECK(is_done(s.put("k", std::string(10, 'x'), {}, a)));
  CHECK(s.put("k", std::string(11, 'x'), {}, a) == Result(Refused{Why::over_quota}));
  CHECK(s.put("old", "1", {}, a) == Result(Refused{Why::over_quota}));
  CHECK(s.act(GrantLease{seconds(1)}, a) == Result(Refused{Why::over_quota}));
  s.capacity = 1;
  CHECK(s.put("l", "", {}, the_operator) == Result(Refused{Why::store_full}));
  CHECK(is_done(s.act(Transaction{.then = {{Verb::erase, "k"}, {Verb::put, "l", "1"}}}, a)));
  CHECK(is_done(s.put("l", "2", {}, the_operator)));
  CHECK(s.store.stamps().weight(a) == 0);
}

TEST_CASE("the first bytes of a command tell whether it adds a token") {
  const auto adds = [](const Command& command) {
    std::string bytes;
    wire::encode(command, bytes);
    return adds_token(bytes);
  };
  const auto asking = [](Action action) {
    return ClientRequest{SessionId(900), Serial(6), Serial(9),
                         Authorized{TokenId(300), true, 1 << 30, std::move(action)}};
  };
  CHECK(adds(asking(AddToken{})));
  CHECK_FALSE(adds(asking(RevokeToken{})));
  CHECK_FALSE(adds(ClientRequest{{}, {}, {}, Put{"\6\6\6", "\6\6\6\6"}}));
  CHECK_FALSE(adds(BeginRevisions{}));
  CHECK_FALSE(adds_token(""));
}

void act_at_random(ActingStore& s, Random& random, const std::vector<TokenId>& tokens) {
  const TokenId by = tokens[random.below(tokens.size())];
  const auto recent = [&] { return LeaseId(s.index.value() - random.below(8)); };
  switch (random.below(8)) {
    case 0: s.act(GrantLease{seconds(2)}, by); return;
    case 1: s.act(KeepAlive{recent()}, by); return;
    case 2: s.act(RevokeLease{recent()}, by); return;
    case 3: s.tick(seconds(1)); return;
    default: break;
  }
  Transaction wish{.ttl = seconds(static_cast<std::int64_t>(random.below(3)))};
  for (auto steps = random.below(4); steps-- > 0;) {
    wish.then.push_back({static_cast<Verb>(random.below(4)), std::to_string(random.below(6)),
                         std::string(random.below(40), 'v'),
                         random.below(4) == 0 ? recent() : LeaseId{}});
  }
  s.act(wish, by);
}

TEST_CASE("weights are the sums that they stand for, and a scan is of the moment when it began") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    ActingStore s;
    s.capacity = 2500;
    const std::vector tokens{s.add_token("a", {.write = {""}}, 1200),
                             s.add_token("b", {.admin = true})};
    for (int i = 0; i < 60; ++i) act_at_random(s, random, tokens);
    std::uint64_t all = s.store.leases().size() * lease_weight;
    for (const auto& [key, value] : s.store.data()) {
      all += weight_of(key, value.size());
      const LeaseId lease = s.store.item(key).lease;
      CHECK((lease == LeaseId{} || s.store.leases().find(lease) != nullptr));
    }
    CHECK(s.store.stamps().weight() == all);
    CHECK(all <= s.capacity);
    CHECK(s.store.stamps().weight(tokens[0]) <= 1200);
    const Store before = s.store;
    s.store.begin_scan();
    CHECK(restored_from(s.store, [&] { act_at_random(s, random, tokens); }) == before);
  }
}

}  // namespace
}  // namespace lockstep::kv
