// Backups: takes one backup after another through random coordinators, and checks that each holds a
// state that the store had while the backup ran.
#pragma once

#include <cstdint>

#include "core/groups/cut_reader.hpp"
#include "sim/protocols/groups/node_console.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::sim::sharded {

class Backups {
 public:
  Backups(NodeConsole console, const Plan& plan, std::uint64_t seed)
      : console_(console), plan_(plan), random_(mix_seed(seed, 1)) {}

  void begin();
  void hears(std::uint32_t node, const groups::Reply& reply);

 private:
  void start();
  void advance();
  void judge();
  void after(Duration delay, void (Backups::*action)());
  void give_up();

  NodeConsole console_;
  const Plan& plan_;
  Random random_;
  std::uint64_t cuts_ = 0, timers_ = 0;
  std::uint32_t node_ = 0;
  std::size_t since_ = 0;  // the model's version at the start
  groups::CutReader reader_{0};
  kv::Store restored_;
};

}  // namespace lockstep::sim::sharded
