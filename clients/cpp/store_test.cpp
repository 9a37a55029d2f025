#include "clients/cpp/store.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <cstdlib>
#include <thread>

#include "clients/cpp/lock.hpp"
#include "core/kv/feed.hpp"
#include "core/kv/store.hpp"
#include "core/wire/codec.hpp"
#include "net/http/server.hpp"

namespace lockstep::node {
namespace {

// A cluster of one without a log or a clock, in a thread of its own.
class LoneStore final : private net::Log {
 public:
  LoneStore() {
    store_.apply(++applied_, kv::Command(kv::BeginRevisions{}), &feed_);
    thread_ = std::thread([this] { io_.run(); });
  }
  ~LoneStore() override {
    io_.stop();
    thread_.join();
  }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(http_.port()); }

  std::atomic<int> answers_to_lose = 0;

 private:
  void write(net::Level, std::string_view, std::vector<net::Field>) override {}

  net::HttpResponse respond(const net::HttpRequest& request) {
    const std::string* const token = request.header("authorization");
    if (token != nullptr) return {.status = 401, .body = R"({"reason":"no such token"})"};
    if (request.path == "/v1/status")
      return {.body = R"({"id":1,"members":[{"id":1,"api":"behind-a-router.invalid:1"}]})"};
    net::HttpResponse response;
    wire::encode(reply_to(wire::decode<kv::Request>(request.body).value()), response.body);
    if (answers_to_lose == 0) return response;
    --answers_to_lose;
    return {.status = 504};
  }

  kv::Reply reply_to(const kv::Request& request) {
    const auto* const asked = std::get_if<kv::ClientRequest>(&request);
    if (asked == nullptr) return store_.apply(++applied_, kv::OpenSession{});
    const kv::Action& action = std::get<kv::Authorized>(asked->operation).action;
    if (const auto* range = std::get_if<kv::Range>(&action)) {
      kv::Range short_page = *range;
      short_page.limit = 2;
      return kv::Completed{asked->serial, store_.page(short_page, applied_)};
    }
    if (const auto* follow = std::get_if<kv::Follow>(&action))
      return kv::Completed{asked->serial, feed_.follow(*follow, applied_)};
    return std::optional<kv::Reply>(store_.apply(++applied_, kv::Command(*asked), &feed_)).value();
  }

  kv::Store store_;
  kv::Feed feed_{10'000};
  kv::Revision applied_{10};
  net::asio::io_context io_{1};
  net::HttpServer http_{
      io_, {}, [this](auto&& request, const auto& answer) { answer(respond(request)); }, *this};
  std::thread thread_;
};

// The real members that tests/clients/cpp_test.py has started, or else a stand-in.
struct AnyCluster {
  [[nodiscard]] std::string address() const {
    const char* const real = std::getenv("TEST_SERVERS");
    return real != nullptr ? real : stand_in.address();
  }
  LoneStore stand_in;
};
const doctest::test_suite any_cluster("any cluster");

template <class Act>
StoreError error_of(Act act) {
  try {
    act();
  } catch (const StoreError& error) {
    return error;
  }
  throw std::logic_error("it was done");
}

template <class Holds>
bool comes_to_hold(Holds holds) {
  const auto end = Lock::Clock::now() + std::chrono::seconds(60);
  while (!holds() && Lock::Clock::now() < end)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return holds();
}

TEST_CASE("a program writes, reads and lists, over as many pages as it takes" * any_cluster) {
  AnyCluster cluster;
  RemoteStore store(cluster.address());
  for (const char* key : {"a/1", "a/2", "a/3", "a/4", "a/5", "a/6", "b"}) store.put(key, "v");
  const kv::Revision appended = store.append("a/5", "w");
  store.erase("a/6");
  CHECK(store.get("a/5") == kv::Item{"a/5", "vw", appended, {}});
  CHECK_FALSE(store.get("a/6").has_value());
  const kv::Page all = store.list("a/");
  REQUIRE(all.items.size() == 5);
  CHECK(all.items.back().value == "vw");
  CHECK(store.list("", kv::Detail::count).count == 6);
  CHECK_FALSE(store.transact({.conditions = {{"b", kv::Test::revision_is, 0}}}).succeeded);
  CHECK(error_of([&] { store.put("", "v"); }).why == kv::Why::malformed);
}

TEST_CASE("a write whose answer is lost takes effect once, or is said to be unknown") {
  LoneStore cluster;
  RemoteStore store(cluster.address());
  store.put("k", "");
  cluster.answers_to_lose = 1;
  store.append("k", "x");
  CHECK(store.get("k").value().value == "x");

  RemoteStore hasty(store.servers(), seconds(2));
  hasty.put("k", "");
  cluster.answers_to_lose = 1000;
  CHECK(error_of([&] { hasty.append("k", "x"); }).kind == StoreError::Kind::unknown);
  CHECK(error_of([&] { (void)hasty.get("k"); }).kind == StoreError::Kind::failed);
}

TEST_CASE("a cluster that refuses the token says so at once") {
  LoneStore cluster;
  const StoreError error = error_of([&] { RemoteStore(cluster.address(), {.token = "wrong"}); });
  CHECK(error.kind == StoreError::Kind::refused);
  CHECK(std::string(error.what()).ends_with("no such token"));
}

TEST_CASE("a watch tells the end of a lease, and that it is too old" * any_cluster) {
  AnyCluster cluster;
  RemoteStore store(cluster.address());
  const kv::LeaseId lease = store.grant(seconds(600));
  const kv::Revision first = store.put("k", "v", lease);
  CHECK(store.changes({"k"}, first, milliseconds(20)).changes.empty());
  CHECK(store.keep_alive(lease));
  CHECK(store.revoke(lease));
  CHECK_FALSE(store.keep_alive(lease));
  store.put("k", "again");
  std::vector<kv::Happened> told;
  store.watch({"k"}, first, [&](const kv::Change& change) {
    told.push_back(change.what);
    return change.value != "again";
  });
  CHECK(told == std::vector{kv::Happened::erase, kv::Happened::put});
  for (int i = 0; i < 3; ++i) store.put("k", std::string(600'000, 'x'));
  CHECK(error_of([&] { (void)store.changes({"k"}, first, {}); }).why == kv::Why::too_old);
}

TEST_CASE("a transaction returns the lease that it created" * any_cluster) {
  AnyCluster cluster;
  RemoteStore store(cluster.address());
  const kv::Transaction create{.conditions = {{"t", kv::Test::revision_is, 0}},
                               .then = {{kv::Verb::get, "t"}, {kv::Verb::put, "t", "v"}},
                               .otherwise = {{kv::Verb::get, "t"}},
                               .ttl = seconds(600)};
  const kv::LeaseId lease = store.transact(create).lease;
  CHECK(store.get("t").value().lease == lease);
  CHECK(store.transact(create).lease == kv::LeaseId());
  CHECK(store.revoke(lease));
  CHECK_FALSE(store.get("t").has_value());
}

TEST_CASE("a lock has one holder, and the fence of an earlier one opens nothing" * any_cluster) {
  AnyCluster cluster;
  RemoteStore store(cluster.address());
  auto first = Lock::take(store, "job");
  const kv::Fence old = first->fence();
  CHECK(store.transact({.then = {{kv::Verb::put, "k", "1"}}, .fence = old}).succeeded);
  CHECK(Lock::take(store, "job", {.wait = milliseconds(20)}) == nullptr);
  std::thread giver([&] { first.reset(); });
  const auto second = Lock::take(store, "job");
  giver.join();
  CHECK(second->fence().token > old.token);
  CHECK(error_of([&] {
          store.transact({.then = {{kv::Verb::put, "k", "2"}}, .fence = old});
        }).kind == StoreError::Kind::fenced_out);
  CHECK_THROWS_AS((void)Lock::take(store, "a b"), std::invalid_argument);
}

TEST_CASE("a lock is held while keep-alives are answered and its key is there") {
  LoneStore cluster;
  RemoteStore store(cluster.address());
  const auto broken = Lock::take(store, "broken", {.ttl = seconds(5)});
  const auto cut_off = Lock::take(store, "cut-off", {.ttl = seconds(5)});
  const auto at_first = cut_off->until();
  store.erase("locks/broken");
  CHECK(comes_to_hold([&] { return !broken->held(); }));
  CHECK(broken->trouble() == "somebody has deleted or changed its key");
  CHECK(comes_to_hold([&] { return cut_off->until() > at_first; }));

  cluster.answers_to_lose = 1000;
  const auto latest = Lock::Clock::now() + std::chrono::seconds(5);
  CHECK(comes_to_hold([&] { return !cut_off->held(); }));
  CHECK(cut_off->until() <= latest);
  CHECK(cut_off->trouble().starts_with("it could not be kept alive"));
}

}  // namespace
}  // namespace lockstep::node
