#include "sim/world/fabric/link_queues.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>

#include "core/base/random.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t byte_per_us = 8'000'000;  // bits per second
constexpr Duration one_way = milliseconds(1);

// The queues ask for a route once in each turn.
class TurnCountingFabric final : public Fabric {
 public:
  explicit TurnCountingFabric(const Scenario& scenario) : loop_(make_loop_fabric(scenario)) {}

  Route route(std::uint32_t from, std::uint32_t to) override {
    ++turns;
    return loop_->route(from, to);
  }
  void throttle(std::uint32_t endpoint, std::uint64_t bandwidth) override {
    loop_->throttle(endpoint, bandwidth);
  }
  void start_flow(Instant, std::uint32_t, std::uint32_t, std::uint64_t, Duration, Slot) override {
    FAIL("queues start no flow in the fabric");
  }
  void run(Stepper& stepper) override { loop_->run(stepper); }

  std::uint64_t turns = 0;

 private:
  std::unique_ptr<Fabric> loop_;
};

// Queues on the loop fabric, with an event loop of their own.
class QueueBench {
 public:
  struct Message {
    FlowId flow;
    std::uint64_t bytes;
    Instant sent;
    std::optional<Instant> arrived = {};
  };

  explicit QueueBench(std::uint32_t nodes, std::uint64_t bandwidth = byte_per_us)
      : QueueBench(scenario_of(nodes, bandwidth)) {}
  explicit QueueBench(Scenario scenario)
      : scenario_(std::move(scenario)),
        fabric_(std::make_unique<TurnCountingFabric>(scenario_)),
        queues(scenario_, *fabric_, agenda_,
               [this](Instant when, std::function<void()> call) { at(when, std::move(call)); }) {}

  void at(Instant when, std::function<void()> call) { agenda_.add(when, keep(std::move(call))); }
  void send(Instant when, FlowId flow, std::uint64_t bytes) {
    at(when, [=, this] {
      const std::size_t index = messages.size();
      messages.push_back({flow, bytes, when});
      const Slot slot = keep([this, index] { messages[index].arrived = now_; });
      const auto arrives = queues.send_at_once(when, flow, bytes, {});
      arrives ? agenda_.add(*arrives, slot) : queues.send(when, flow, bytes, {}, slot);
    });
  }
  void throttle(Instant when, std::uint32_t endpoint, std::uint64_t bandwidth) {
    at(when, [=, this] {
      fabric_->throttle(endpoint, bandwidth);
      queues.throttle(endpoint, bandwidth);
    });
  }
  void run() {
    while (!agenda_.empty()) {
      const Agenda::Due due = agenda_.pop();
      REQUIRE(due.at >= now_);
      now_ = due.at;
      std::exchange(calls_[due.slot], nullptr)();
    }
  }
  // The time that a message took beyond the latency.
  [[nodiscard]] Duration took(std::size_t index) const {
    return messages.at(index).arrived.value_or(Instant()) - messages[index].sent - one_way;
  }
  [[nodiscard]] Utilisation utilisation(Instant until) {
    Meters meters(measured_window(scenario_));
    queues.finish(until, meters);
    return meters.read(until);
  }
  [[nodiscard]] std::uint64_t turns() const { return fabric_->turns; }

  static Scenario scenario_of(std::uint32_t nodes, std::uint64_t bandwidth = byte_per_us) {
    Scenario scenario;
    scenario.nodes = nodes;
    scenario.duration = seconds(1000);
    scenario.network.bandwidth = bandwidth;
    return scenario;
  }

 private:
  Slot keep(std::function<void()> call) {
    calls_.push_back(std::move(call));
    return static_cast<Slot>(calls_.size() - 1);
  }

  Scenario scenario_;
  std::unique_ptr<TurnCountingFabric> fabric_;
  Agenda agenda_;
  std::vector<std::function<void()>> calls_;
  Instant now_;

 public:
  LinkQueues queues;
  std::vector<Message> messages;  // in the order in which they were sent
};

Instant at_us(std::uint64_t us) { return Instant(static_cast<std::int64_t>(us) * 1000); }

void send_randomly(QueueBench& bench, Random& random, const std::function<FlowId()>& flow) {
  for (int count = 0; count < 60; ++count) {
    const std::uint64_t bytes = 1 + random.below(std::uint64_t{1} << (1 + random.below(16)));
    bench.send(at_us(random.below(100'000)), flow(), bytes);
  }
  bench.run();
}

// The messages that were sent and received within any period fit into that period.
void check_capacity(std::vector<QueueBench::Message> messages) {
  std::sort(messages.begin(), messages.end(),
            [](const auto& a, const auto& b) { return a.arrived < b.arrived; });
  bool fits = true;
  for (const auto& first : messages) {
    std::uint64_t bytes = 0;
    for (const auto& message : messages) {
      if (message.sent < first.sent) continue;
      bytes += message.bytes;
      fits =
          fits && message.arrived >= first.sent + transmission_time(bytes, byte_per_us) + one_way;
    }
  }
  CHECK(fits);
}

TEST_CASE("a link's schedule agrees with a table of every nanosecond") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    LinkSchedule schedule({Instant(), Instant(10'000)});
    std::vector<char> busy(10'000);
    std::uint64_t now = 0;
    bool agrees = true;
    for (int count = 0; count < 100; ++count) {
      now += random.below(8);
      const std::uint64_t earliest = now + random.below(1 + seed), length = 1 + random.below(6);
      std::uint64_t ends = earliest;
      for (std::uint64_t left = length; left > 0; ++ends) {
        if (std::exchange(busy[ends], 1) == 0) --left;
      }
      const auto ns = [](std::uint64_t time) { return static_cast<std::int64_t>(time); };
      agrees = schedule.reserve(Instant(ns(now)), Instant(ns(earliest)), Duration(ns(length))) ==
                   Instant(ns(ends)) &&
               agrees;
    }
    CHECK(agrees);
    schedule.finish(Instant(300 + 8 * 100));
    CHECK(schedule.meter.use(Duration(1100), 1).utilisation * 1100 ==
          doctest::Approx(static_cast<double>(std::count(busy.begin(), busy.begin() + 1100, 1))));
  }
}

TEST_CASE("a lone message takes its size over the narrowest bandwidth, to the nanosecond") {
  for (const std::uint64_t bytes : {0U, 1U, 1499U, 1500U, 1501U, 65'535U, 65'536U, 1'000'003U}) {
    for (const std::uint32_t throttled : {0U, 1U, 2U}) {
      QueueBench bench(3, 7'000'003);
      bench.throttle(Instant(), throttled, 333'331);
      bench.send(at_us(5), {0, 1}, bytes);
      bench.run();
      CHECK(bench.took(0) == transmission_time(bytes, throttled == 2 ? 7'000'003 : 333'331));
    }
  }
}

TEST_CASE("no link carries more than its bandwidth, and a flow keeps its order") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    Random random(seed);
    const auto nodes = static_cast<std::uint32_t>(2 + random.below(5));
    Scenario scenario = QueueBench::scenario_of(nodes);
    if (seed % 2 == 0) scenario.network.quantum = 1500 + random.below(64'000);
    QueueBench bench(scenario);
    send_randomly(bench, random, [&] {
      const auto from = static_cast<std::uint32_t>(random.below(nodes));
      return FlowId{from, static_cast<std::uint32_t>((from + 1 + random.below(nodes - 1)) % nodes)};
    });
    std::map<std::uint32_t, std::vector<QueueBench::Message>> out, in;
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::optional<Instant>> latest;
    for (const auto& message : bench.messages) {
      out[message.flow.from].push_back(message);
      in[message.flow.to].push_back(message);
      CHECK(std::exchange(latest[{message.flow.from, message.flow.to}], message.arrived) <
            message.arrived);
    }
    for (const auto& [node, messages] : out) check_capacity(messages);
    for (const auto& [node, messages] : in) check_capacity(messages);
    CHECK(bench.queues.waiting().empty());
  }
}

TEST_CASE("one busy link finishes its work when a single first-in, first-out queue would") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    Random random(seed);
    const std::uint64_t peers = 1 + seed % 4;
    QueueBench bench(5);
    send_randomly(bench, random, [&] {
      const auto peer = static_cast<std::uint32_t>(1 + random.below(peers));
      return seed > 30 ? FlowId{peer, 0} : FlowId{0, peer};
    });
    Instant free;
    std::optional<Instant> last;
    for (const auto& message : bench.messages) {
      free = std::max(free, message.sent) + transmission_time(message.bytes, byte_per_us);
      if (peers == 1) CHECK(message.arrived == free + one_way);
      last = std::max(last, message.arrived);
    }
    CHECK(last == free + one_way);
  }
}

TEST_CASE("a long message delays other flows by two packets, and its own flow by all its bytes") {
  QueueBench bench(3);
  bench.send(Instant(), {0, 1}, 10'000'000);
  for (const FlowId flow : {FlowId{0, 2}, FlowId{2, 1}, FlowId{0, 1, true}, FlowId{0, 1}})
    bench.send(at_us(1'000'000), flow, 50);
  bench.run();
  for (const std::size_t other : {1U, 2U, 3U}) CHECK(bench.took(other) <= microseconds(3'150));
  CHECK(bench.took(4) > seconds(9));
}

TEST_CASE("flows get equal shares of a link, whatever the sizes of their messages") {
  QueueBench bench(3);
  bench.send(Instant(), {0, 1}, 1'000'000);
  for (int count = 0; count < 10'000; ++count) bench.send(Instant(), {0, 2}, 100);
  bench.run();
  CHECK(bench.took(0).seconds() == doctest::Approx(2).epsilon(0.003));
  CHECK(bench.took(10'000).seconds() == doctest::Approx(2).epsilon(0.003));
}

TEST_CASE("a slow receiver leaves the rest of the sender's link to other flows") {
  QueueBench bench(3);
  bench.throttle(Instant(), 1, byte_per_us / 10);
  bench.send(Instant(), {0, 1}, 200'000);
  bench.send(Instant(), {0, 2}, 900'000);
  bench.run();
  CHECK(bench.took(0).seconds() == doctest::Approx(2).epsilon(0.003));
  CHECK(bench.took(1).seconds() == doctest::Approx(1).epsilon(0.003));
}

TEST_CASE("a message that is under way follows a throttle's start and end") {
  QueueBench bench(2);
  bench.send(Instant(), {0, 1}, 1'001'000);
  bench.throttle(at_us(500'000), 1, 8'000);
  bench.throttle(at_us(1'500'000), 1, 0);
  bench.run();
  CHECK(bench.took(0).seconds() == doctest::Approx(2).epsilon(0.02));
}

TEST_CASE("a lost message uses the sender's link, but not the receiver's") {
  QueueBench bench(3);
  bench.at(Instant(), [&] { bench.queues.send_lost(Instant(), {0, 1}, 100'000); });
  bench.send(Instant(), {0, 2}, 100'000);
  bench.send(Instant(), {2, 1}, 100'000);
  bench.run();
  CHECK(bench.took(0) == milliseconds(200));
  CHECK(bench.took(1) == milliseconds(100));
}

TEST_CASE("a crashed sender's unsent messages are dropped and free its link") {
  QueueBench bench(2);
  for (int count = 0; count < 3; ++count) bench.send(Instant(), {0, 1}, 100'000);
  bench.at(at_us(150'000), [&] {
    CHECK(bench.queues.drop_unsent(1).empty());
    CHECK(bench.queues.drop_unsent(0).size() == 2);
  });
  bench.send(at_us(150'001), {0, 1}, 1'000);
  bench.run();
  CHECK(bench.took(0) == milliseconds(100));
  CHECK_FALSE(bench.messages[1].arrived);
  CHECK_FALSE(bench.messages[2].arrived);
  CHECK(bench.took(3) <= milliseconds(4));
  CHECK(bench.messages[3].arrived);
  CHECK(bench.queues.waiting().empty());
}

TEST_CASE("with headers, each packet of up to 1448 bytes takes 66 bytes more") {
  Scenario scenario = QueueBench::scenario_of(2);
  scenario.network.headers = true;
  for (const auto& [bytes, carried] :
       {std::pair(0U, 66), {1U, 67}, {1448U, 1514}, {1449U, 1581}, {144'800U, 151'400}}) {
    QueueBench bench(scenario);
    bench.send(Instant(), {0, 1}, bytes);
    bench.run();
    CHECK(bench.took(0) == microseconds(carried));
  }
}

TEST_CASE("a long turn keeps the sender's link, but shares the receiver's link") {
  Scenario scenario = QueueBench::scenario_of(4);
  scenario.network.quantum = 65'536;
  QueueBench bench(scenario);
  bench.send(Instant(), {0, 1}, 60'000);
  bench.send(at_us(10'000), {2, 1}, 200);
  bench.send(at_us(10'000), {0, 3}, 20);
  bench.run();
  CHECK(bench.took(0) == microseconds(60'200));
  CHECK(bench.took(1) <= microseconds(1'700));
  CHECK(bench.took(2) == microseconds(50'020));
}

TEST_CASE("with long turns, a slow receiver does not block the sender's other flows") {
  Scenario scenario = QueueBench::scenario_of(3);
  scenario.network.quantum = 65'536;
  QueueBench bench(scenario);
  bench.throttle(Instant(), 1, byte_per_us / 10);
  bench.send(Instant(), {0, 1}, 2'000'000);
  bench.send(Instant(), {0, 2}, 9'000'000);
  bench.run();
  CHECK(bench.took(0).seconds() == doctest::Approx(20).epsilon(0.02));
  CHECK(bench.took(1).seconds() == doctest::Approx(10).epsilon(0.02));
}

void run_long_messages_with_faults(QueueBench& bench, Random random) {
  const auto node = [&] { return static_cast<std::uint32_t>(random.below(4)); };
  const auto time = [&] { return at_us(random.below(20) * 150'000); };
  for (std::uint64_t count = 1 + random.below(16); count > 0; --count) {
    const FlowId flow{node(), node()};
    const Instant when = time();
    const std::uint64_t kind = random.below(12), bytes = random.below(kind < 6 ? 2'000 : 900'000);
    if (kind == 0) {
      bench.throttle(when, flow.from, byte_per_us / 4 * random.below(4));
    } else if (kind == 1) {
      bench.at(when, [&bench, flow] { (void)bench.queues.drop_unsent(flow.from); });
    } else if (kind == 6) {
      bench.at(when, [=, &bench] { bench.queues.send_lost(when, flow, bytes); });
    } else {
      bench.send(when, flow, bytes);
    }
  }
  bench.run();
}

TEST_CASE("skipping turns changes no arrival and no utilisation") {
  std::uint64_t taken = 0, all = 0;
  for (std::uint64_t seed = 1; seed <= 600; ++seed) {
    CAPTURE(seed);
    Scenario scenario = QueueBench::scenario_of(
        4, std::array<std::uint64_t, 4>{8'000'000, 7'000'000, 20'000'000, 7'000'003}.at(seed % 4));
    if (seed % 3 == 0) scenario.network.quantum = 1500 + seed * 997 % 64'000;
    scenario.workload.warm_up = milliseconds(700);
    scenario.workload.window = seconds(2);
    QueueBench fast(scenario);
    scenario.until.recovered_for = seconds(1);  // such a run takes every turn in its own event
    QueueBench plain(scenario);
    run_long_messages_with_faults(fast, Random(seed));
    run_long_messages_with_faults(plain, Random(seed));
    const auto arrived = &QueueBench::Message::arrived;
    CHECK(std::ranges::equal(fast.messages, plain.messages, {}, arrived, arrived));
    const auto use = [](const ResourceUse& one) {
      return std::tie(one.name, one.utilisation, one.jobs, one.mean_wait_ms);
    };
    const Instant end = Instant() + scenario.duration;
    CHECK(std::ranges::equal(fast.utilisation(end).resources, plain.utilisation(end).resources, {},
                             use, use));
    taken += fast.turns();
    all += plain.turns();
  }
  CHECK(taken * 2 < all);
}

TEST_CASE("an undisturbed broadcast needs few turns, whatever its size") {
  for (const std::uint32_t peers : {1U, 2U, 7U}) {
    QueueBench bench(peers + 1);
    for (std::uint32_t to = 1; to <= peers; ++to) bench.send(Instant(), {0, to}, 100'000'000);
    bench.run();
    CHECK(bench.took(peers - 1) == seconds(100) * peers);
    CHECK(bench.turns() <= 12 * peers);
  }
}

TEST_CASE("the utilisation of a link is its bytes over its bandwidth, and waits are counted") {
  QueueBench bench(3);
  for (const std::uint32_t from : {1U, 2U}) bench.send(Instant(), {from, 0}, 1'000);
  bench.run();
  const Utilisation found = bench.utilisation(at_us(4'000));
  REQUIRE(found.resources.size() == 3);
  const ResourceUse& busiest = found.resources.front();
  CHECK(busiest.name == "n1 in");
  CHECK(busiest.utilisation == doctest::Approx(0.5));
  CHECK(busiest.jobs == 2);
  CHECK(busiest.mean_wait_ms == doctest::Approx(0.5));
  CHECK(busiest.max_wait_ms == doctest::Approx(1));
  CHECK(found.resources.back().utilisation == doctest::Approx(0.25));
}

}  // namespace
}  // namespace lockstep::sim
