// A renewal: one walk over all calendars, which brings events the zone rules of this machine where
// those are later, books the rooms of series further ahead, and forgets what has long been gone.
// Any number may run at once.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/services/agenda/cluster.hpp"
#include "node/services/agenda/zones.hpp"

namespace lockstep::agenda {

struct Renewed {
  std::uint64_t events = 0, forgotten = 0;
  std::map<std::string, std::vector<Day>> collisions =
      {};  // by event: the instances without their room
};

void renew_all(Cluster& cluster, Zones& zones, const Fail& fail,
               std::function<void(const Renewed&)> then);

}  // namespace lockstep::agenda
