#include "core/groups/transactions.hpp"

#include "core/groups/shards_for_tests.hpp"
#include "core/groups/system_group.hpp"

namespace lockstep::groups {
namespace {

kv::ClientRequest appending(std::uint64_t serial, const std::string& one,
                            const std::string& other) {
  const kv::Transaction wish{
      .then = {{kv::Verb::append, one, "+"}, {kv::Verb::append, other, "+"}}};
  return write_of(serial, kv::Authorized{.action = wish});
}

TEST_CASE_FIXTURE(TwoGroups, "a transaction over two groups is seen whole or not at all") {
  const auto request = appending(1, "x", "d");
  const Outcome begun = ask(left, request);
  REQUIRE(std::holds_alternative<Underway>(begun));
  CHECK(ask(left, request) == begun);
  CHECK(run_errand(left, left_id) == "prepare prepare decide");
  CHECK(ask(left, request) ==
        Outcome(kv::Reply(kv::Completed{request.serial, kv::Committed{kv::Revision(4)}})));
  CHECK(ask(right, write_of(2, kv::Put{"x", "no"})) == Outcome(Later{Delay::locked}));
  std::string seen;
  const auto look = [&](const Call& /*call*/) {
    seen += get(left, "d") + "," + get(right, "x") + " ";
  };
  CHECK(run_errand(left, left_id, look) == "commit commit forget");
  CHECK(seen == "later,later +,later +,+ ");
  CHECK(left.shards().tables().belongings.transactions.empty());
}

TEST_CASE_FIXTURE(TwoGroups, "conditions in one group decide what is written in another") {
  ask(right, write_of(1, kv::Put{"x", "1"}));
  ask(left, write_of(2, kv::Put{"e", "1"}));
  const kv::Revision revision = right.shards().store().item("x").revision;
  const kv::Transaction wish{.conditions = {{"x", kv::Test::revision_is_not, revision.value()}},
                             .then = {{kv::Verb::put, "d", "then"}},
                             .otherwise = {{kv::Verb::get, "x"}, {kv::Verb::erase, "e"}}};
  const auto request = write_of(3, kv::Authorized{.action = wish});
  ask(left, request);
  run_errand(left, left_id);
  run_errand(left, left_id);
  const kv::Committed expected{kv::Revision(5), false, {{"", "1", revision, {}}}};
  CHECK(ask(left, request) == Outcome(kv::Reply(kv::Completed{request.serial, expected})));
  CHECK(left.shards().store().data().empty());
  CHECK(right.shards().store().item("x").revision == revision);
}

TEST_CASE("large results are dropped, and only entries of older versions end sessions") {
  State group(GroupId(1), {.answer_bytes = 3000});
  group.apply({}, Found{NodeId(1), {{"", ""}}, {}});
  const auto reply_to = [&](const kv::ClientRequest& request) {
    return alternative_name(std::get<kv::Reply>(group.apply({}, request)));
  };
  const auto reading = [](std::uint64_t serial, std::size_t gets, bool is_old = false) {
    kv::Authorized read{.action = kv::Transaction{{}, {gets, kv::Step{kv::Verb::get, "k"}}}};
    if (!is_old) read.budget.emplace();
    return write_of(serial, read);
  };
  const auto put = write_of(1, kv::Put{"k", std::string(1000, 'v')});
  for (const auto& request : {put, reading(2, 4), reading(3, 2), reading(4, 1)})
    CHECK(reply_to(request) == "completed");
  CHECK(reply_to(put) == "completed");
  CHECK(reply_to(reading(2, 4)) == "stale");
  CHECK(reply_to(reading(3, 2)) == "stale");
  CHECK(reply_to(reading(4, 1)) == "completed");
  CHECK(group.shards().tables().belongings.sessions.bytes == 4 * 33 + 1032);
  CHECK(reply_to(reading(5, 4, true)) == "completed");
  CHECK(reply_to(put) == "session_expired");
}

TEST_CASE_FIXTURE(TwoGroups, "late copies of its calls write nothing again, and their lock goes") {
  ask(left, appending(1, "d", "x"));
  std::vector<Call> calls;
  const auto keep = [&](const Call& call) { calls.push_back(call); };
  run_errand(left, left_id, keep);
  run_errand(left, left_id, keep);
  ask(right, write_of(2, kv::Put{"x", "newer"}));
  for (const Call& call : calls) ask(owner_for(call), call);
  CHECK(get(right, "x") == "later");
  CHECK(run_errand(right, right_id) == "inquire release");
  CHECK(get(right, "x") == "newer");
}

TEST_CASE_FIXTURE(TwoGroups,
                  "a lock stays while its transaction is open; an abort writes nothing") {
  const TransactionId id = std::get<Underway>(ask(left, appending(1, "d", "x"))).id;
  ask(right, Prepare{id, {"x"}});
  CHECK(run_errand(right, right_id) == "inquire");
  Errand gather(duties_of(left_id, left, {}).front(), left);
  CHECK(gather.next(std::nullopt) == std::optional<Call>(Abort{id}));
  CHECK(ask(left, Abort{id}) == Outcome(Done{}));
  CHECK(ask(left, Decide{id, kv::Done{}, {{"x", {}, true, "1"}}}) == Outcome(Gone{}));
  CHECK(run_errand(right, right_id) == "inquire release");
  CHECK(get(right, "x") == "none");
}

TEST_CASE_FIXTURE(TwoGroups,
                  "a decision is not aborted, and is carried out where its home has gone") {
  const auto request = appending(1, "d", "x");
  const TransactionId id = std::get<Underway>(ask(left, request)).id;
  run_errand(left, left_id);
  CHECK(ask(left, Abort{id}) == Outcome(Gone{}));
  carry_out(out);
  CHECK(duties_of(left_id, left, kv::Revision(1000)).empty());
  CHECK(get(right, "d") == "later");
  CHECK(run_errand(right, right_id) == "commit forget");
  CHECK(std::holds_alternative<kv::Reply>(ask(right, request)));
  CHECK(get(right, "d") + get(right, "x") == "++");
}

TEST_CASE_FIXTURE(TwoGroups, "what groups do not serve is refused") {
  const kv::Step put{kv::Verb::put, "a", "1"};
  for (const kv::Operation& operation : std::vector<kv::Operation>{
           kv::Put{"", "1"}, kv::Grant{}, kv::Authorized{.action = kv::GrantLease{seconds(1)}},
           kv::Authorized{.action = kv::Transaction{}},
           kv::Authorized{.action = kv::Transaction{.then = {put}, .ttl = seconds(1)}}}) {
    CHECK(ask(left, write_of(1, operation)) ==
          Outcome(kv::Reply(kv::Completed{kv::Serial(1), kv::Refused{kv::Why::malformed}})));
  }
}

TEST_CASE_FIXTURE(TwoGroups, "an election's token is checked while the write's key is locked") {
  const kv::Fence fence{"election", {Epoch(1), 1}}, newer{"election", {Epoch(2), 1}};
  kv::Fences fences;
  fences.grant({fence, NodeId(1)});
  kv::Transaction write{.then = {{kv::Verb::put, "d", "v"}}};
  write.fence = fence;
  const auto request = write_of(1, kv::Authorized{.action = write});
  REQUIRE(std::holds_alternative<Underway>(ask(left, request)));
  Errand errand(duties_of(left_id, left, {}).at(0), left, one_store_level);
  const Tick tick = std::get<Tick>(errand.next(ask(left, errand.first())).value());
  const auto check = std::get<CheckFence>(errand.next(Ticked{}).value());
  CHECK(get(left, "d") == "later");
  const auto finish = [&](const std::optional<Outcome>& answer) {
    ask(left, errand.next(answer).value());
    run_errand(left, left_id);
    return get(left, "d");
  };
  const auto retried = [&] {
    return std::get<kv::Completed>(std::get<kv::Reply>(ask(left, request))).result;
  };
  SUBCASE("valid") {
    CHECK(finish(answer_to(check, fences)) == "v");
    CHECK(retried() == kv::Result(kv::Committed{tick.floor}));
  }
  SUBCASE("replaced after the write was logged") {
    fences.grant({newer, NodeId(2)});
    CHECK(finish(answer_to(check, fences)) == "none");
    CHECK(retried() == kv::Result(kv::FencedOut{newer.token}));
  }
  SUBCASE("no answer") { CHECK(finish(std::nullopt) == "none"); }
}

}  // namespace
}  // namespace lockstep::groups
