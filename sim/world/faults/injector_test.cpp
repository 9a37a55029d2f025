// The rules of faults, without a simulation: what they do is written down, and time moved by hand.
#include "sim/world/faults/injector.hpp"

#include <doctest/doctest.h>

#include <map>
#include <utility>

#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

class Notebook final : public Faultable {
 public:
  Notebook(const std::string& protocol, const std::string& list)
      : scenario_(parse_scenario("s.json", R"({"format":1,"title":"t","protocol":")" + protocol +
                                               R"(","nodes":3,"faults":[)" + list + "]}")),
        injector_(scenario_, {3, 1}, *this, links, bursts_, listener_) {
    injector_.begin();
  }

  // What was done until then, since the last call.
  std::string until(int ms) {
    const Instant end = Instant() + milliseconds(ms);
    while (!plans_.empty() && plans_.begin()->first <= end) {
      now_ = plans_.begin()->first;
      const auto what = std::move(plans_.begin()->second);
      plans_.erase(plans_.begin());
      what();
    }
    now_ = end;
    return std::exchange(done_, "");
  }
  const std::set<std::string>& witnesses() const { return injector_.witnesses(); }

  int disturbances = 0;
  std::vector<TracedFault> told;
  Links links{{3, 1}};

 private:
  Instant now() const override { return now_; }
  void at(Instant when, std::function<void()> what) override {
    plans_.emplace(when, std::move(what));
  }
  void disturbed() override { ++disturbances; }
  std::vector<NodeView> views() const override {
    std::vector<NodeView> views(3);
    for (std::uint32_t n = 0; n < 3; ++n) {
      if (up_[n]) views[n] = {true, n == 0 ? "leader" : "follower", 1};
    }
    return views;
  }
  bool is_up(std::uint32_t n) const override { return up_[n]; }
  bool crash(std::uint32_t n, bool) override {
    up_[n] = false;
    write("crash", n);
    return false;
  }
  void restart(std::uint32_t n) override {
    up_[n] = true;
    write("restart", n);
    injector_.started(n);
  }
  void pause(std::uint32_t n) override { write("pause", n); }
  void resume(std::uint32_t n) override { write("resume", n); }
  void order(std::uint32_t n, const std::string& verb) override {
    if (up_[n]) write(verb, n);
  }
  void measure(std::uint32_t n, const Measure& found) override {
    write("cpu" + std::to_string(permille(found.cpu)) + "@", n);
  }
  void slow_disk(std::uint32_t n, std::optional<Duration> latency) override {
    write(latency ? "slow" : "quick", n);
  }
  void links_changed(bool calm) override { done_ += calm ? "links! " : "links "; }

  void write(const std::string& what, std::uint32_t n) {
    done_ += what + std::to_string(n + 1) + " ";
  }

  const Scenario scenario_;
  Bursts bursts_{{3, 1}};
  std::vector<bool> up_ = std::vector<bool>(3, true);
  std::string done_;
  Instant now_;
  std::multimap<Instant, std::function<void()>> plans_;
  const FaultInjector::Listener listener_ = [this](TraceLine&& line) {
    told.push_back(std::get<TracedFault>(std::move(line)));
  };
  FaultInjector injector_;
};

TEST_CASE("a crash restarts after its time, unless somebody restarted it") {
  Notebook world("raft", R"({"at":"1 s","crash":"leader","for":"1 s"},
    {"at":"5 s","crash":"leader","for":"1 s"},{"at":"5.5 s","restart":"all"})");
  CHECK(world.until(1000) == "crash1 ");
  CHECK(world.until(2000) == "restart1 ");
  CHECK(world.disturbances == 2);
  CHECK(world.until(5500) == "crash1 restart1 ");
  CHECK(world.until(9000) == "");
  CHECK(world.witnesses() == std::set<std::string>{"crashed", "restarted"});
}

TEST_CASE("a later pause takes a node over; a crash ends a pause") {
  Notebook later("raft",
                 R"({"at":"1 s","pause":"n2","for":"2 s"},{"at":"2 s","pause":"n2","for":"5 s"})");
  CHECK(later.until(2000) == "pause2 pause2 ");
  CHECK(later.until(3000) == "");  // the first one holds it no more
  CHECK(later.until(7000) == "resume2 ");
  Notebook crash("raft", R"({"at":"1 s","pause":"n2","for":"2 s"},{"at":"2 s","crash":"n2"})");
  CHECK(crash.until(2000) == "pause2 crash2 ");
  CHECK(crash.until(9000) == "");
}

TEST_CASE("cuts add up and end on their own; a heal ends all of them and their ends are nothing") {
  Notebook world("raft", R"({"at":"1 s","partition":[["n1"],["n2","n3"]],"for":"1 s"},
    {"at":"1.5 s","isolate":{"who":"n1","way":"out"},"for":"3 s"},{"at":"3 s","heal":"all"})");
  CHECK(world.until(1500) == "links links ");
  CHECK(world.links.is_cut(1, 0));
  CHECK(world.until(2000) == "links ");
  CHECK_FALSE(world.links.is_cut(1, 0));
  CHECK(world.links.is_cut(0, 1));
  CHECK(world.until(3000) == "links! ");
  CHECK(world.links.untouched());
  const int before = world.disturbances;
  CHECK(world.until(9000) == "");
  CHECK(world.disturbances == before);
  REQUIRE(world.told.size() == 4);
  CHECK(world.told[0].text == "cut n1 | n2 n3");
  CHECK(world.told[3].kind == "heal");
}

TEST_CASE("a fault without anybody to hit is skipped and disturbs nothing") {
  Notebook world("raft", R"({"at":"1 s","crash":"candidate"})");
  CHECK(world.until(9000) == "");
  CHECK(world.disturbances == 0);
  REQUIRE(world.told.size() == 1);
  CHECK(world.told[0].kind == "skipped");
}

TEST_CASE("a slow disk stays slow over a crash, until its end or a heal") {
  Notebook world("raft",
                 R"({"at":"1 s","slow_disk":{"who":["n1","n2"],"latency":"1 s"},"for":"3 s"},
    {"at":"2 s","crash":"n1"},{"at":"3 s","slow_disk":{"who":"n2","latency":"2 s"}},
    {"at":"5 s","heal":"all"})");
  CHECK(world.until(3000) == "slow1 slow2 crash1 slow2 ");
  CHECK(world.until(4000) == "quick1 ");  // the later one holds n2
  CHECK(world.until(9000) == "quick2 links! ");
}

TEST_CASE("what nodes measure is told to all of them, those that are down as well") {
  Notebook world("advanced_bully", R"({"at":"1 s","crash":"n3"},
    {"at":"2 s","vitals":{"who":["n1","n3"],"cpu":"95 %"}})");
  CHECK(world.until(9000) == "crash3 cpu950@1 cpu950@3 ");
  REQUIRE(world.told.size() == 2);
  CHECK(world.told[1].text == "n1 n3: CPU at 950, memory at 250 per mille");
}

TEST_CASE("who is down is neither crashed nor paused") {
  Notebook world("raft",
                 R"({"at":"1 s","crash":"n1"},{"at":"2 s","crash":"n1"},{"at":"3 s","pause":"all"},
    {"at":"4 s","campaign":"n1"},{"at":"5 s","resume":"all"},{"at":"6 s","campaign":"n3"})");
  CHECK(world.until(9000) == "crash1 pause2 pause3 resume2 resume3 campaign3 ");
}

}  // namespace
}  // namespace lockstep::sim
