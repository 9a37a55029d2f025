// LimitedWriters: two tokens that write in bursts, through random coordinators, under the limits of
// the setup. They write more than fits; StoreModel checks that the limits hold.
#pragma once

#include <cstdint>
#include <set>

#include "sim/protocols/groups/node_console.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::sim::sharded {

class LimitedWriters {
 public:
  LimitedWriters(NodeConsole console, const Scenario& scenario, const Plan& plan)
      : console_(console), scenario_(scenario), plan_(plan), random_(mix_seed(scenario.seed, 2)) {}

  void begin();
  void hears(const groups::Reply& reply);

 private:
  void write(kv::TokenId token);
  [[nodiscard]] kv::Step draw_step();

  NodeConsole console_;
  const Scenario& scenario_;
  const Plan& plan_;
  Random random_;
  kv::Serial serial_{1000};
  std::set<kv::Why> refusals_;
};

}  // namespace lockstep::sim::sharded
