// Operator: makes the changes of `setup.changes`, one after another and each until the map has it,
// and draws those that verbs ask for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "core/groups/node.hpp"
#include "sim/protocols/groups/backups.hpp"
#include "sim/protocols/groups/limited_writers.hpp"
#include "sim/protocols/groups/maintenance.hpp"
#include "sim/protocols/groups/plan.hpp"
#include "sim/protocols/groups/system_users.hpp"
#include "sim/protocols/groups/visitors.hpp"

namespace lockstep::sim::sharded {

// What a verb asks for.
[[nodiscard]] groups::Wish draw_wish(std::string_view verb, const groups::ShardMap& map,
                                     const Scenario& scenario, const Plan& plan, Random& random);

class Operator {
 public:
  Operator(NodeConsole console, const Scenario& scenario, const Plan& plan);
  template <class Machine>
  Operator(Console<Machine>& console, const Scenario& scenario, const Plan& plan)
      : Operator(NodeConsole(console), scenario, plan) {}

  void begin();
  bool takes(std::uint32_t node, std::string_view verb);
  void hears(std::uint32_t node, const groups::Reply& reply);

 private:
  void go_on();
  void abort_all(std::uint32_t asked);
  void ask_at(Instant when);
  [[nodiscard]] const groups::ShardMap* newest_map() const;

  NodeConsole console_;
  const Scenario& scenario_;
  const Plan& plan_;
  Random random_;
  SystemUsers system_users_{console_, scenario_, plan_};
  Visitors visitors_;
  Backups backups_{console_, plan_, scenario_.seed};
  LimitedWriters writers_{console_, scenario_, plan_};
  std::size_t next_ = 0;        // of the changes
  std::uint64_t attempts_ = 0;  // so far; a later one makes those void that are planned
  std::optional<Maintenance> maintenance_;
};

}  // namespace lockstep::sim::sharded
