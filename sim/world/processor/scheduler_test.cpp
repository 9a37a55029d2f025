// Computing that takes time, compared with hand-made schedules and with queueing theory.
#include <doctest/doctest.h>

#include <algorithm>

#include "sim/scenario/processors.hpp"
#include "sim/world/notebook_for_tests.hpp"
#include "sim/world/runs_for_tests.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim::notebook {
namespace {

Scenario computing(Scenario scenario, Processors processors) {
  scenario.processors = std::make_shared<const Processors>(std::move(processors));
  return scenario;
}

Processors steps_of(Duration cost) {
  Processors processors;
  processors.costs.step = cost;
  return processors;
}

Lines times_of(const Scenario& scenario, const std::string& who, const std::string& word) {
  const Told told = play(scenario);
  CHECK(told.outcome.messages->discrepancy() == "");
  Lines times;
  for (const std::string& line : told.of(who, word))
    times.push_back(line.substr(0, line.find(" " + who)));
  return times;
}

// When n2 hears n1, which is asked three times at 100 ms to shout. A message takes 1 ms.
Lines shouts_heard(Processors processors, std::vector<Fault> faults = {}) {
  faults.insert(faults.begin(), 3, tell(100, 1, "shout"));
  processors.servers[NodeId(2)].speed = 1e9;
  return times_of(computing(with(std::move(faults)), std::move(processors)), "n2", "received");
}

TEST_CASE("events wait for a busy node, and messages leave when the cost has been paid") {
  CHECK(shouts_heard(steps_of(milliseconds(10))) == Lines{"111 ms", "121 ms", "131 ms"});
  CHECK(shouts_heard({}) == Lines{"101 ms", "101 ms", "101 ms"});
}

TEST_CASE("further cores do parallel work, but not serial work") {
  Processors serial = steps_of(milliseconds(10));
  serial.cores = 4;
  CHECK(shouts_heard(serial) == Lines{"111 ms", "121 ms", "131 ms"});
  Processors parallel = steps_of(milliseconds(1));
  parallel.costs.send = milliseconds(10);
  CHECK(shouts_heard(parallel) == Lines{"112 ms", "123 ms", "134 ms"});
  parallel.servers[NodeId(1)].cores = 2;
  CHECK(shouts_heard(parallel) == Lines{"112 ms", "113 ms", "123 ms"});
}

TEST_CASE("a crash loses the messages whose cost has not been paid, and the inbox") {
  CHECK(shouts_heard(steps_of(milliseconds(10)), {at(115, Crash{{n1}}, 1)}) == Lines{"111 ms"});
  Scenario flooded = with({tell(100, 1, "shout"), tell(100, 1, "shout"), at(105, Crash{{n2}})});
  Processors processors;
  processors.costs.message_types["ping"] = milliseconds(10);
  const Outcome outcome = play(computing(flooded, processors)).outcome;
  CHECK(outcome.messages->delivered == 1);
  CHECK(outcome.messages->lost.receiver_down == 1);
}

TEST_CASE("a paused node neither sends nor takes steps from its inbox") {
  CHECK(shouts_heard(steps_of(milliseconds(10)), {at(115, Pause{{n1}}, 85)}) ==
        Lines{"111 ms", "201 ms", "211 ms"});
}

TEST_CASE("a slow processor stretches the steps that begin while it is slow") {
  CHECK(shouts_heard(steps_of(milliseconds(10)), {at(105, SlowProcessor{{n1}, {1, 4}}, 20)}) ==
        Lines{"111 ms", "151 ms", "161 ms"});
}

TEST_CASE("a sync begins when the writing step has been paid for") {
  const Scenario scenario = computing(with({tell(100, 1, "write a")}), steps_of(milliseconds(7)));
  CHECK(times_of(scenario, "n1", "persisted") == Lines{"117 ms"});
}

TEST_CASE("a timer waits for a busy node") {
  Scenario scenario = with({tell(95, 1, "lead")});
  scenario.duration = milliseconds(150);
  scenario.config = R"({"beat_ms": 100})";
  Processors processors;
  processors.costs.request = milliseconds(30);
  CHECK(times_of(computing(scenario, processors), "n1", "timer_fired") == Lines{"125 ms"});
}

TEST_CASE("the nodes of one host take turns in the order of their events") {
  Processors processors = steps_of(milliseconds(10));
  processors.hosts = 1;
  const Scenario scenario = computing(with({tell(100, 1, "lead"), tell(101, 2, "lead"),
                                            tell(102, 1, "lead"), tell(103, 2, "lead")}),
                                      processors);
  CHECK(times_of(scenario, "n1", "requested") == Lines{"100 ms", "120 ms"});
  CHECK(times_of(scenario, "n2", "requested") == Lines{"110 ms", "130 ms"});
}

TEST_CASE("the trace keeps its order, and shows each message at the step that made it") {
  Scenario scenario = computing(two_nodes(), steps_of(milliseconds(3)));
  scenario.config = R"({"beat_ms": 10, "echo": 1})";
  scenario.faults = {at(502, Crash{{n1}}, 20), at(701, Pause{{n2}}, 20)};
  const Told told = play(scenario);
  std::uint64_t steps = 0, sent = 0;
  for (const TraceLine& line : told.trace) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step == nullptr) continue;
    CHECK(step->number == ++steps);
    sent += step->sent.size();
    for (const TracedSend& send : step->sent) CHECK(*send.arrives >= step->at + milliseconds(4));
  }
  CHECK(steps == told.outcome.steps);
  CHECK(sent == told.outcome.messages->sent);
  CHECK(run(scenario, {}).digest == told.outcome.digest);
}

Scenario reading_clients(std::uint32_t clients, Duration duration) {
  Scenario scenario = two_nodes();
  scenario.duration = duration;
  scenario.workload.clients = clients;
  scenario.workload.mix = {{"get", 1}};
  scenario.expect.linearizable = false;
  return scenario;
}

TEST_CASE("throughput reaches, and does not exceed, what the cores and the serial work allow") {
  for (const std::uint32_t cores : {1u, 2u, 3u, 8u}) {
    Processors processors = steps_of(microseconds(200));
    processors.costs.receive = processors.costs.send = microseconds(400);
    processors.cores = cores;
    const double limit = std::min(cores / 1e-3, 1 / 200e-6);
    const Outcome outcome = run(computing(reading_clients(64, seconds(1)), processors), {});
    const double reached = outcome.figure("operations_ok");
    const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
    REQUIRE(bottleneck.state == Bottleneck::State::saturated);
    REQUIRE(bottleneck.resource != nullptr);
    CHECK(bottleneck.resource->name == (cores == 8 ? "n1 thread" : "n1"));
    CHECK(reached <= limit);
    CHECK(reached >= 0.99 * limit);
  }
}

TEST_CASE("requests wait as in an M/D/1 queue") {
  for (const std::uint32_t per_second : {500u, 800u}) {
    Scenario scenario = reading_clients(128, seconds(200));
    scenario.workload.rate = Ratio{per_second, 1};
    const Outcome outcome =
        run(computing(scenario, steps_of(milliseconds(1))), {.listener = {}, .keep_history = true});
    double total_ms = 0, count = 0;
    for (const HistoryOperation& operation : outcome.history) {
      if (operation.outcome != HistoryOperation::Outcome::ok) continue;
      total_ms += (operation.returned - operation.invoked).seconds() * 1000;
      ++count;
    }
    const double load = per_second / 1000.0, travel_and_service_ms = 3;
    const ResourceUse& processor = *outcome.utilisation->busiest(Resource::processor);
    CHECK(processor.utilisation == doctest::Approx(load).epsilon(0.01).scale(0));
    CHECK(processor.mean_wait_ms ==
          doctest::Approx(total_ms / count - travel_and_service_ms).epsilon(0.01).scale(0));
    CHECK(total_ms / count - travel_and_service_ms ==
          doctest::Approx(load / (2 * (1 - load))).epsilon(0.05).scale(0));
  }
}

TEST_CASE("PBFT is slower with 16 nodes than with 4 once signatures cost time") {
  const auto operations = [](const char* nodes, const std::string& processors) {
    return outcome_of_story(processors + R"("workload": {"clients": 4})",
                            {{"protocol", "pbft"}, {"nodes", nodes}, {"duration", "100 ms"}})
        .figure("operations_ok");
  };
  const std::string costs = R"("processors": {"signature": "50 us", "verification": "150 us"},)";
  CHECK(operations("16", "") == operations("4", ""));
  CHECK(operations("4", costs) < operations("4", ""));
  CHECK(operations("16", costs) < operations("4", costs) / 2);
  CHECK(operations("16", costs) > 0);
}

TEST_CASE("mistakes in processors are refused where they stand") {
  const std::pair<const char*, const char*> cases[] = {
      {R"("processors": {"cores": 0})", "processors.cores"},
      {R"("processors": {"speed": "fast"})", "from 0.001 to 1000"},
      {R"("processors": {"step": "11 s"})", "above 10 s"},
      {R"("processors": {"byte": "2 ms"})", "above 1 ms"},
      {R"("processors": {"byte": "0.0001 ns"})", "processors.byte"},
      {R"("processors": {"verify": "1 ms"})", "processors.verify"},
      {R"("processors": {"message_types": {"ping": "1 ms"}})", "not a message type of raft"},
      {R"("processors": {"costs": "absent.json"})", "no file 'absent.json'"},
      {R"("servers": {"n1": {"processor": {"cores": 2}}})", "computing is free"},
      {R"("faults": [{"at": "1 s", "slow_processor": {"who": "n1", "speed": "1/2"}}])",
       "computing is free"},
      {R"("processors": {},
          "faults": [{"at": "1 s", "slow_processor": {"who": "n1", "speed": "0 %"}}])",
       "above zero"}};
  for (const auto& [keys, error] : cases) CHECK(says(flaw_of_story(keys), error));
  CHECK(story_with(R"("processors": {"byte": "0.25 ns"})").processors->costs.byte_ps == 250);
  CHECK(story_with(R"("processors": {"byte": "2 us"})").processors->costs.byte_ps == 2'000'000);
}

}  // namespace
}  // namespace lockstep::sim::notebook
