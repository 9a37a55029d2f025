#include "sim/world/message_account.hpp"

#include <doctest/doctest.h>

#include "sim/world/fabric/fabric.hpp"
#include "sim/world/notebook_for_tests.hpp"

namespace lockstep::sim::notebook {
namespace {

// Delivers each flow after a millisecond, unless it has a bug.
class BuggyFabric final : public Fabric {
 public:
  enum class Bug : std::uint8_t { none, drops_flow, stops_early };
  explicit BuggyFabric(Bug bug) : bug_(bug) {}

  Route route(std::uint32_t, std::uint32_t) override { return {milliseconds(1), 1'000'000}; }
  void throttle(std::uint32_t, std::uint64_t) override {}
  void start_flow(Instant now, std::uint32_t, std::uint32_t, std::uint64_t, Duration,
                  Slot slot) override {
    if (bug_ != Bug::drops_flow) agenda_->add(now + milliseconds(1), slot);
    stopped_ = bug_ == Bug::stops_early;
  }
  void run(Stepper& stepper) override {
    agenda_ = &stepper.agenda();
    while (!stopped_ && !stepper.finished()) stepper.perform();
  }

 private:
  Bug bug_;
  Agenda* agenda_ = nullptr;
  bool stopped_ = false;
};

TEST_CASE("a backend that drops a message or stops too early fails the run") {
  using Bug = BuggyFabric::Bug;
  Scenario scenario = with({tell(10, 1, "shout")});
  scenario.network.bandwidth = 1'000'000;
  scenario.network.bulk_from = 1;
  scenario.network.queues = false;
  scenario.expect.may_violate = {"internal check"};
  BuggyFabric correct(Bug::none);
  CHECK(run_on(correct, scenario).verdict == RunVerdict::pass);
  for (const Bug bug : {Bug::drops_flow, Bug::stops_early}) {
    BuggyFabric fabric(bug);
    const Outcome outcome = run_on(fabric, scenario);
    REQUIRE(outcome.verdict == RunVerdict::violated);
    CHECK(outcome.reasons.at(0).find("1 sent, 0 delivered, 0 lost, 0 pending") !=
          std::string::npos);
    CHECK(outcome.messages->overdue == (bug == Bug::stops_early ? 1 : 0));
  }
}

TEST_CASE("a message that is not delivered is counted under its reason") {
  const auto account = [](FaultAction action) {
    const Outcome outcome = run(with({at(5, std::move(action)), tell(10, 1, "shout")}), {});
    CHECK(outcome.verdict == RunVerdict::pass);
    CHECK(outcome.delivered == 0);
    return outcome.messages.value();
  };
  CHECK(account(Cut{{n1}, {n2}}).lost.cut == 1);
  CHECK(account(Crash{{n2}}).lost.receiver_down == 1);
  CHECK(account(Clog{{n1}, {n2}}).pending.clogged == 1);
  CHECK(account(Pause{{n2}}).pending.receiver_paused == 1);
  CHECK(account(SlowLink{{n1}, {n2}, seconds(5)}).pending.not_due == 1);
}

}  // namespace
}  // namespace lockstep::sim::notebook
