// SystemUsers: the users of the system group that `setup.system` asks for. An operator raises the
// cluster's level and shards the cluster, and a client puts keys under leases that then expire.
#pragma once

#include "sim/protocols/groups/node_console.hpp"

namespace lockstep::sim::sharded {

class SystemUsers {
 public:
  SystemUsers(NodeConsole console, const Scenario& scenario, const Plan& plan);

  void begin();
  void hears(const groups::Reply& reply);

 private:
  // Repeats the request at the system group's leader until that leader's state shows its effect.
  void insist(Instant when, const groups::Request& request, bool (*is_done)(const kv::Replica&));
  void grant_lease();
  void ask(groups::Request request);
  void write(kv::Action action);

  NodeConsole console_;
  const Scenario& scenario_;
  const Plan& plan_;
  Random random_;
  kv::SessionId session_;
  kv::Serial serial_{std::uint64_t{1} << 36};  // apart from those of other simulated users
  std::set<kv::Serial> grants_;
};

}  // namespace lockstep::sim::sharded
