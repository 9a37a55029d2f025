// The stable latencies of a set. workloads_brute_force_test.cpp tests the verdicts.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "sim/hosted/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// Two nodes. The elements 1 and 2 are acknowledged at 10 ms.
class SetHistory {
 public:
  static constexpr std::int64_t final_ms = 1000;

  SetHistory() {
    for (const int element : {1, 2}) call(0, 10, {{"type", "add"}, {"element", element}}, "{}");
  }

  void read(std::uint32_t node, std::int64_t at_ms, const std::string& elements) {
    call(node, at_ms, {{"type", "read"}}, R"({"value":)" + elements + "}");
  }

  [[nodiscard]] std::map<std::string, double> metrics() const {
    Settings settings;
    settings.workload = "g-set";
    settings.nodes = 2;
    Findings findings;
    set_workload(settings)->check(history_, findings);
    return {findings.metrics.begin(), findings.metrics.end()};
  }

 private:
  void call(std::uint32_t node, std::int64_t at_ms, Body request, std::string reply) {
    Rpc& rpc = history_.emplace_back();
    rpc.client = rpc.node = node;
    rpc.request = std::move(request);
    rpc.reply = std::move(reply);
    rpc.result = Rpc::Result::ok;
    rpc.invoked = rpc.returned = Instant() + milliseconds(at_ms);
    rpc.is_final = at_ms >= final_ms;
  }

  History history_;
};

TEST_CASE("maelstrom: only stable elements have a stable latency") {
  SetHistory history;
  history.read(1, 30, "[]");
  history.read(0, 40, "[1,2]");
  history.read(1, 80, "[1]");

  SUBCASE("an element that arrives late counts") {
    history.read(1, SetHistory::final_ms, "[1,2]");
    history.read(0, SetHistory::final_ms, "[1,2]");
    CHECK(history.metrics().at("stable_latency_max_ms") == 70);
  }
  SUBCASE("an element that one node has lost does not count") {
    history.read(1, SetHistory::final_ms, "[1]");
    history.read(0, SetHistory::final_ms + 1, "[1,2]");
    CHECK(history.metrics().at("stable_latency_max_ms") == 20);
  }
  SUBCASE("without final reads, an element that the last read lacked does not count") {
    CHECK(history.metrics().at("stable_latency_max_ms") == 20);
  }
  SUBCASE("there is no latency if all elements are lost") {
    history.read(1, SetHistory::final_ms, "[]");
    CHECK(history.metrics().empty());
  }
}

TEST_CASE("maelstrom: elements that were never read have no stable latency") {
  CHECK(SetHistory().metrics().empty());
}

TEST_CASE("maelstrom: a set's workload repeats elements only if asked to") {
  for (const Ratio repeat : {Ratio{}, Ratio{1, 4}}) {
    Settings settings;
    settings.workload = "g-set";
    settings.repeat = repeat;
    const auto workload = set_workload(settings);
    Random random(1);
    std::map<std::string, int> requests;
    for (int count = 0; count < 100; ++count) ++requests[workload->generate(random).dump()];
    requests.erase(R"({"type":"read"})");
    const auto is_repeated = [](const auto& request) { return request.second > 1; };
    CHECK(std::ranges::any_of(requests, is_repeated) == !repeat.never());
  }
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
