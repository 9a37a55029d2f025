// RosterOperator: tells machines their rosters, and takes a step when one of them consents.
//
// A member is told late and not each roster, and none while it is cut off from most of the voters.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/random.hpp"
#include "sim/base/member_name.hpp"
#include "sim/world/console.hpp"
#include "sim/world/purpose.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {

// Of a protocol whose members are told.
template <class Config>
struct WithRosters : Config {
  RosterSettings rosters;
};

template <class Machine>
class RosterOperator {
 public:
  RosterOperator(Console<Machine>& console, const Scenario& scenario, const auto& config)
      : console_(console),
        nodes_(scenario.nodes),
        settings_(config.rosters),
        rosters_(settings_, nodes_),
        random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::rosters))) {}

  void begin() {
    if (settings_.members > 0) console_.at(console_.now(), [this] { look(); });
  }
  bool takes(std::uint32_t /*node*/, std::string_view verb) {
    if (verb == "name_members") {
      if (running().size() == nodes_) rosters_.name(running());
      return true;
    }
    if (!verb.starts_with("change_members")) return false;
    rosters_.wish(wish_in(verb));
    return true;
  }
  void hears(std::uint32_t /*node*/, const auto& /*reply*/) {}

 private:
  [[nodiscard]] Seats running() const {
    Seats seats;
    for (std::uint32_t n = 0; n < nodes_; ++n) {
      if (console_.machine(n) != nullptr)
        seats.push_back(seat_of(NodeId(n + 1), console_.wiped(n), nodes_));
    }
    return seats;
  }

  void look() {
    const auto next = rosters_.next(running());
    bool consented = false;
    for (const NodeId node : rosters_.newest().nodes()) {
      const std::uint32_t n = node.value() - 1;
      const Machine* const machine = console_.machine(n);
      if (machine == nullptr) continue;
      if (rosters_.newest().follows(machine->roster()))
        tell(n, machine->roster());
      else
        consented = consented || (next && machine->consents(console_.clock(n), *next));
    }
    if (consented) step(*next);
    console_.at(console_.now() + settings_.every, [this] { look(); });
  }

  void tell(std::uint32_t n, const Roster& has) {
    const Roster& newest = rosters_.newest();
    if (has.voters.empty() && !settings_.named && console_.wiped(n) == 0)
      return console_.request(n, rosters_.all().front());
    const auto reached =
        std::count_if(newest.voters.begin(), newest.voters.end(), [&](const Seat& voter) {
          return voter.node.value() == n + 1 || !console_.is_cut(voter.node.value() - 1, n);
        });
    if (!newest.names_folders() || 2 * static_cast<std::size_t>(reached) <= newest.voters.size())
      return;
    console_.disturbed();
    const std::uint64_t number =
        has.number.value() + random_.below(newest.number.value() - has.number.value() + 2);
    if (number > has.number.value())
      console_.request(n, rosters_.all()[std::min(number, newest.number.value())]);
  }

  void step(const Seats& voters) {
    rosters_.step(voters);
    console_.disturbed();
    if (rosters_.newest().is_joint()) return;
    std::string text = "the members are";
    for (const Seat& voter : voters) text += " " + member_name(voter.node);
    console_.narrate("members_changed", text);
  }

  Console<Machine>& console_;
  const std::uint32_t nodes_;
  const RosterSettings settings_;
  Rosters rosters_;
  Random random_;
};

}  // namespace lockstep::sim
