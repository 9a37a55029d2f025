// Visitors: beside the workload, watchers that list a span and then follow it, and one who puts
// keys under a lease and revokes that. They ask any coordinator, and cross no link. What they are
// told is judged by the Ledger (ledger.hpp).
#pragma once

#include <cstdint>
#include <vector>

#include "core/groups/node.hpp"
#include "sim/protocols/groups/node_console.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::sim::sharded {

// Theirs are above it, those of clients below.
inline constexpr kv::Serial visitors_serials{std::uint64_t{1} << 40};

class Visitors {
 public:
  Visitors(NodeConsole console, const Scenario& scenario, const Plan& plan);
  template <class Machine>
  Visitors(Console<Machine>& console, const Scenario& scenario, const Plan& plan)
      : Visitors(NodeConsole(console), scenario, plan) {}

  void begin();
  void hears(const groups::Reply& reply);

 private:
  struct Visitor {
    kv::Action next;
    kv::Serial awaited = {};
  };

  void ask(std::size_t who);
  [[nodiscard]] kv::Action after(const kv::Action& asked, const kv::Result& result);
  [[nodiscard]] kv::Action new_list();
  [[nodiscard]] kv::Action new_lease();
  [[nodiscard]] std::string any_key();

  NodeConsole console_;
  const Scenario& scenario_;
  const Plan& plan_;
  Random random_;
  std::vector<Visitor> visitors_;
  kv::Serial serial_ = visitors_serials;
};

}  // namespace lockstep::sim::sharded
