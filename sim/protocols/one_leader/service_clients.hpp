// The clients of the message log and of the guarded values (config.write_every). Unlike a
// scenario's actions they are no faults, so they also write while the cluster counts as recovered.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "sim/protocols/one_leader/member.hpp"
#include "sim/world/console.hpp"

namespace lockstep::sim::one_leader {

class ServiceClients {
 public:
  ServiceClients(Console<Member>& console, const Scenario& scenario, const Plan& plan)
      : console_(console), nodes_(scenario.nodes), interval_(plan.joint.write_every) {}

  void begin();
  static bool takes(std::uint32_t /*node*/, std::string_view /*verb*/) { return false; }
  void hears(std::uint32_t node, const Member::Alphabet::Reply& reply);

 private:
  void write();
  void post(lamport::Sequence sequence, std::uint32_t attempt);

  Console<Member>& console_;
  std::uint32_t nodes_;
  Duration interval_;
  lamport::Sequence latest_;
  std::set<lamport::Sequence> unacknowledged_;
};

}  // namespace lockstep::sim::one_leader
