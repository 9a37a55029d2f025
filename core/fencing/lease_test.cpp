#include "core/fencing/lease.hpp"

#include <doctest/doctest.h>

#include <array>

#include "core/base/check.hpp"
#include "core/base/random.hpp"

using namespace lockstep;
using namespace lockstep::fencing;

namespace {

constexpr Instant t0{};
constexpr auto two_of_three = [](std::span<const NodeId> members) { return members.size() >= 2; };
Instant at(std::int64_t ms) { return t0 + milliseconds(ms); }

}  // namespace

TEST_CASE("a lease counts from when its request was sent, less the margin") {
  Lease lease({seconds(30), seconds(10)});
  CHECK_FALSE(lease.holds(t0));
  CHECK(lease.until() == std::nullopt);
  CHECK(lease.renew_at() == std::nullopt);
  CHECK(lease.requested(at(1000)) == Renewal(1));
  CHECK(lease.renew_at() == at(11'000));
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(1), two_of_three));
  CHECK_FALSE(lease.holds(at(1000)));
  CHECK(lease.granted(Renewal(1), NodeId(3), two_of_three));
  CHECK(lease.until() == at(1000 + 29'700));
  CHECK(lease.holds(at(30'699)));
  CHECK_FALSE(lease.holds(at(30'700)));
}

TEST_CASE("answers to a later round count for the earlier ones, not the other way round") {
  Lease lease({seconds(30), seconds(10)});
  (void)lease.requested(at(0));
  (void)lease.requested(at(10'000));
  CHECK_FALSE(lease.granted(Renewal(2), NodeId(1), two_of_three));
  CHECK(lease.granted(Renewal(1), NodeId(2), two_of_three));
  CHECK(lease.until() == at(29'700));
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(3), two_of_three));
  CHECK(lease.until() == at(29'700));
  CHECK(lease.granted(Renewal(2), NodeId(3), two_of_three));
  CHECK(lease.until() == at(39'700));
}

TEST_CASE("an answer twice, to an old round, or to one that was never sent changes nothing") {
  Lease lease({seconds(30), seconds(10)});
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(1), two_of_three));
  (void)lease.requested(at(0));
  (void)lease.granted(Renewal(1), NodeId(1), two_of_three);
  const Lease before = lease;
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(1), two_of_three));
  CHECK_FALSE(lease.granted(Renewal(0), NodeId(2), two_of_three));
  CHECK_FALSE(lease.granted(Renewal(2), NodeId(2), two_of_three));
  CHECK(lease == before);
}

TEST_CASE("a round that nobody can use any more is forgotten") {
  Lease lease({seconds(30), seconds(10)});
  (void)lease.requested(at(0));
  (void)lease.requested(at(29'700));
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(1), two_of_three));
  CHECK_FALSE(lease.granted(Renewal(1), NodeId(2), two_of_three));
  CHECK(lease.until() == std::nullopt);
  (void)lease.granted(Renewal(2), NodeId(1), two_of_three);
  CHECK(lease.granted(Renewal(2), NodeId(2), two_of_three));
  CHECK(lease.until() == at(59'400));
}

TEST_CASE("what is wrong with a configuration is said") {
  CHECK(refusal(LeaseConfig{}).empty());
  CHECK(refusal({.length = Duration(0)}).starts_with("length must be above"));
  CHECK(refusal({.length = seconds(86'401)}).starts_with("length must be at most"));
  CHECK(refusal({.length = seconds(86'400)}).empty());
  CHECK(refusal({.renew_every = Duration(0)}).starts_with("renew_every must be above"));
  CHECK(refusal({.drift = {1, 1}}).starts_with("drift"));
  CHECK(refusal({.drift = {1, 0}}).starts_with("drift"));
  CHECK(refusal({.renew_every = milliseconds(14'850)}).starts_with("renew_every must be below"));
  CHECK(refusal({.renew_every = milliseconds(14'849)}).empty());
  CHECK_THROWS_AS(Lease({.length = Duration(0)}), CheckFailed);
  Lease lease;
  (void)lease.requested(at(2));
  CHECK_THROWS_AS((void)lease.requested(at(1)), CheckFailed);
}

TEST_CASE("the margin rounds up and does not overflow") {
  CHECK(usable({.length = Duration(10), .drift = {1, 3}}) == Duration(6));
  CHECK(usable({.length = Duration(9), .drift = {1, 3}}) == Duration(6));
  CHECK(usable({.length = Duration(10), .drift = {0, 1}}) == Duration(10));
  CHECK(usable({.length = seconds(86'400), .drift = {4'294'967'294u, 4'294'967'295u}}) ==
        Duration(20'116));
}

TEST_CASE("a lease is what trying every round says") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    const LeaseConfig config{.length = seconds(30), .renew_every = seconds(5)};
    Lease lease(config);
    std::vector<Instant> sent;
    std::array<std::uint64_t, 5> newest{};
    std::optional<Instant> until;
    Instant now;
    for (int i = 0; i < 100; ++i) {
      now = now + random.between(Duration(0), seconds(4));
      if (random.below(4) == 0) {
        sent.push_back(now);
        REQUIRE(lease.requested(now) == Renewal(sent.size()));
      } else if (!sent.empty()) {
        const std::uint64_t round =
            sent.size() - random.below(std::min<std::uint64_t>(3, sent.size()));
        const std::size_t member = random.below(5);
        newest[member] = std::max(newest[member], round);
        const auto reaches = [](std::span<const NodeId> members) { return members.size() >= 3; };
        const std::optional<Instant> before = lease.until();
        const bool longer =
            lease.granted(Renewal(round), NodeId(1 + static_cast<std::uint32_t>(member)), reaches);
        REQUIRE(longer == (lease.until() != before));
      }
      for (std::size_t round = 1; round <= sent.size(); ++round) {
        int answers = 0;
        for (const std::uint64_t answered : newest) answers += answered >= round ? 1 : 0;
        if (answers >= 3) until = std::max(until, std::optional(sent[round - 1] + usable(config)));
      }
      // A round forgotten because it was of no use leaves an earlier end, which has passed as well.
      const bool same = lease.until() == until;
      REQUIRE((same || (until <= std::optional(now) && lease.until() < until)));
    }
  }
}

namespace {

// Two would-be leaders of three members, each of the five with a clock of its own. A member grants
// to one at a time, for the length by its clock from when it hears; answers take a while. Counts
// the instants at which both hold their lease.
int both_hold(std::uint64_t seed, Ratio drift, std::int64_t drift_permille) {
  Random random(seed);
  std::array<std::int64_t, 5> rate{};  // local time per 1000 of real time
  for (auto& each : rate) each = 1000 + random.between(0, drift_permille);
  const auto local = [&](std::size_t node, std::int64_t ms) {
    return t0 + microseconds(ms * rate[node]);
  };
  struct Flight {
    std::int64_t real;
    std::size_t leader;
    Renewal round;
    std::size_t member;
    bool answer;
  };
  const LeaseConfig config{.length = seconds(3), .renew_every = seconds(1), .drift = drift};
  std::array<Lease, 2> leases{Lease(config), Lease(config)};
  std::array<Instant, 3> promised{};  // by the member's clock
  std::array<std::size_t, 3> holder{9, 9, 9};
  std::vector<Flight> flights;
  int overlaps = 0;
  for (std::int64_t real = 0; real < 30'000; real += 5) {
    for (std::size_t leader = 0; leader < 2; ++leader) {
      if (random.below(100) != 0) continue;
      const Renewal round = leases[leader].requested(local(leader, real));
      for (std::size_t member = 0; member < 3; ++member)
        flights.push_back({real + 5 * random.between(1, 40), leader, round, member, false});
    }
    for (std::size_t i = 0; i < flights.size(); ++i) {
      if (flights[i].real != real) continue;
      const Flight arrived = flights[i];
      const std::size_t member = arrived.member;
      const NodeId id(1 + static_cast<std::uint32_t>(member));
      if (arrived.answer) {
        (void)leases[arrived.leader].granted(arrived.round, id, two_of_three);
        continue;
      }
      const Instant now = local(2 + member, real);
      if (holder[member] != arrived.leader && now < promised[member]) continue;
      holder[member] = arrived.leader;
      promised[member] = now + config.length;
      flights.push_back(
          {real + 5 * random.between(1, 40), arrived.leader, arrived.round, member, true});
    }
    std::erase_if(flights, [&](const Flight& flight) { return flight.real <= real; });
    if (leases[0].holds(local(0, real)) && leases[1].holds(local(1, real))) ++overlaps;
  }
  return overlaps;
}

}  // namespace

TEST_CASE("two never hold a lease at once while clocks drift by less than the margin") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    REQUIRE(both_hold(seed, {1, 20}, 50) == 0);
  }
}

TEST_CASE("known bad: clocks that drift by more than the margin let two hold it") {
  int overlaps = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) overlaps += both_hold(seed, {0, 1}, 500);
  CHECK(overlaps > 0);
}
