#include "sim/protocols/store/check/leases.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

std::string broken_by_leases(const Calls& calls, const LeaseTerms& terms = {}) {
  Findings findings;
  check_leases(calls.journal(), terms, findings);
  return rules_in(findings);
}

constexpr kv::LeaseId fifth{5};
constexpr kv::Refused gone{kv::Why::no_lease};

Calls granted_100_ms() {
  return Calls().told(0, 20, kv::GrantLease{milliseconds(100)}, done_at(5));
}

kv::Transaction under_lock_of(std::uint64_t revision, std::vector<kv::Step> steps = {}) {
  return {.then = std::move(steps), .fence = kv::fence_of_lock("locks/a", kv::Revision(revision))};
}

TEST_CASE("a lease lasts its time from when the last acknowledged keep-alive was sent") {
  CHECK(broken_by_leases(granted_100_ms().sighted(100, 5, false)).empty());
  CHECK(broken_by_leases(granted_100_ms().sighted(99, 5, false)) == "lease ends early");
  CHECK(broken_by_leases(granted_100_ms().sighted(99, 5, false), {false, {}}).empty());
  const Calls kept = granted_100_ms().told(50, 90, kv::KeepAlive{fifth}, done_at(6));
  CHECK(broken_by_leases(Calls(kept).told(140, 150, kv::KeepAlive{fifth}, gone)).empty());
  CHECK(broken_by_leases(Calls(kept).told(140, 149, kv::KeepAlive{fifth}, gone)) ==
        "lease ends early");
  CHECK(broken_by_leases(granted_100_ms().open(50, kv::KeepAlive{fifth}).sighted(120, 5, false))
            .empty());
  CHECK(broken_by_leases(granted_100_ms().open(30, kv::RevokeLease{fifth}).sighted(40, 5, false))
            .empty());
}

TEST_CASE("a lease that nobody keeps alive ends, where the cluster owes progress") {
  const LeaseTerms owed{true, at_ms(300), milliseconds(500)};
  CHECK(broken_by_leases(granted_100_ms().sighted(1000, 5, true), owed).empty());
  CHECK(broken_by_leases(granted_100_ms().sighted(1001, 5, true), owed) == "lease never ends");
  CHECK(broken_by_leases(granted_100_ms().sighted(1001, 5, true)).empty());
  CHECK(broken_by_leases(granted_100_ms().open(400, kv::KeepAlive{fifth}).sighted(1001, 5, true),
                         owed)
            .empty());
}

TEST_CASE("what has ended does not come back, and its keys are gone") {
  const Calls revoked = granted_100_ms().told(30, 40, kv::RevokeLease{fifth}, done_at(7));
  const kv::Page with_key = page_at(6, {item("v", 6, "", 5)});
  CHECK(broken_by_leases(Calls(revoked).told(35, 50, kv::Range{{"x"}}, with_key)).empty());
  CHECK(broken_by_leases(Calls(revoked).told(45, 50, kv::Range{{"x"}}, with_key)) ==
        "lease outlives its end");
  CHECK(broken_by_leases(Calls(revoked).told(45, 50, kv::KeepAlive{fifth}, done_at(8))) ==
        "lease outlives its end");
}

TEST_CASE("a lock is taken again when it is released or over, and the older token writes no more") {
  const auto taken_again_at = [](std::int64_t at) {
    return granted_100_ms()
        .told(21, 22, does({puts("locks/a", "1", 5)}), done_at(6))
        .told(at, at + 1, kv::Transaction{.then = {puts("locks/a", "2")}, .ttl = seconds(1)},
              done_at(9));
  };
  CHECK(broken_by_leases(taken_again_at(110)).empty());
  CHECK(broken_by_leases(taken_again_at(50)) == "lease ends early");
  CHECK(
      broken_by_leases(taken_again_at(50).open(30, under_lock_of(6, {erases("locks/a")}))).empty());
  CHECK(broken_by_leases(taken_again_at(110).told(90, 130, under_lock_of(6), done_at(8))).empty());
  CHECK(broken_by_leases(taken_again_at(110).told(90, 130, under_lock_of(6), kv::FencedOut{}))
            .empty());
  CHECK(broken_by_leases(taken_again_at(110).told(90, 130, under_lock_of(6), done_at(10))) ==
        "older token accepted");
  CHECK(broken_by_leases(taken_again_at(110).told(120, 130, under_lock_of(9), kv::FencedOut{})) ==
        "lease ends early");
}

}  // namespace
}  // namespace lockstep::sim::store
