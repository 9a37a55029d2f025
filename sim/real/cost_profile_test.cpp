#include "sim/real/cost_profile.hpp"

#include <doctest/doctest.h>

#include "sim/world/encoded_events.hpp"

namespace lockstep::real {
namespace {

// 1000 rounds of a request, a message and a sync on nodes whose costs are known.
CostProfile known_run(std::size_t bytes, Duration per_byte) {
  const std::vector<sim::MessageFormat> types{{"vote", {}}};
  CostProfile profile;
  ProfileRecorder recorder(profile, types);
  const auto step = [&](std::string event, std::uint64_t cause, std::uint64_t message, int us) {
    Step taken;
    taken.event = std::move(event);
    taken.cause = cause;
    taken.message = message;
    taken.cpu_time = microseconds(us);
    recorder.stepped(taken);
  };
  for (std::uint64_t round = 1; round <= 1000; ++round) {
    step(std::string(bytes, 'r'), 0, round, 5);
    recorder.sent({2 * round, bytes, "", false, {Instant()}}, "vote", false);
    step(std::string(bytes, sim::received_index), 2 * round, 0, 9);
    step({sim::persisted_index}, 0, 0, 2);
  }
  ProcessTimes times;
  times.signing = {1000, milliseconds(50)};
  times.verifying = {2000, milliseconds(240)};
  times.syncing = {1000, milliseconds(20)};
  const Duration transfers = (microseconds(4) + per_byte * static_cast<std::int64_t>(bytes)) * 3000;
  times.total = milliseconds(5 + 9 + 2 + 50 + 240 + 20) + transfers;
  recorder.ended(times);
  return profile;
}

TEST_CASE("calibration recovers known costs") {
  const sim::ProcessorCosts costs = costs_of(known_run(100, Duration()));
  CHECK(costs.step == microseconds(2));
  CHECK(costs.request == microseconds(3));
  CHECK(costs.message_types.at("vote") == microseconds(7));
  CHECK(costs.sync == microseconds(20));
  CHECK(costs.signature == microseconds(50));
  CHECK(costs.verification == microseconds(120));
  CHECK(costs.send == microseconds(4));
  CHECK(costs.receive == microseconds(4));
}

TEST_CASE("a second run with other sizes gives the cost of a byte, which is not charged twice") {
  for (const auto& [first, second] : {std::pair(100u, 4000u), std::pair(4000u, 100u)}) {
    const sim::ProcessorCosts costs =
        costs_of(known_run(first, nanoseconds(2)), known_run(second, nanoseconds(2)));
    CHECK(costs.byte_ps == 2000);
    const Duration round = costs.step * 3 + costs.request + costs.message_types.at("vote") +
                           costs.sync + costs.send * 3;
    CHECK(round.seconds() == doctest::Approx(48e-6).epsilon(0.001).scale(0));
  }
}

TEST_CASE("calibration gives a byte no cost where the runs cannot show one") {
  const CostProfile first = known_run(100, nanoseconds(2));
  CHECK(costs_of(first, known_run(120, nanoseconds(50))).byte_ps == 0);
  CHECK(costs_of(first, known_run(4000, Duration())).byte_ps == 0);
  CHECK(costs_of(CostProfile(), first).step == Duration());
}

}  // namespace
}  // namespace lockstep::real
