#include "node/system/probe.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <future>

namespace lockstep::node {
namespace {

bool probe_reaches(const Probe& probe, const std::function<bool(const Probe::Status&)>& holds) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (!holds(probe.status())) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return true;
}

TEST_CASE("a probe reports the problem that its check returns") {
  const Probe probe([] { return "broken"; }, milliseconds(1), seconds(60));
  CHECK(probe_reaches(probe, [](const auto& status) { return status.problem == "broken"; }));
  CHECK(probe.status().slow_for == Duration());
}

TEST_CASE("slow checks add up, until a fast one ends the series") {
  Probe probe([] { return ""; }, milliseconds(1), milliseconds(10));
  probe.delay(milliseconds(20));
  CHECK(probe_reaches(probe, [](const auto& is) { return is.slow_for > milliseconds(100); }));
  probe.delay({});
  CHECK(probe_reaches(probe, [](const auto& is) { return is.slow_for == Duration(); }));
}

TEST_CASE("a check that hangs is reported, and does not hold up the probe's end") {
  std::promise<void> release;
  {
    const auto hang = [released = release.get_future().share()] {
      released.wait();
      return "";
    };
    const Probe probe(hang, milliseconds(1), milliseconds(10));
    CHECK(probe_reaches(probe, [](const auto& is) { return is.slow_for > milliseconds(10); }));
  }
  release.set_value();
}

}  // namespace
}  // namespace lockstep::node
