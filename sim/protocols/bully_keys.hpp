// The keys of the Bully election, which the Lamport log has too.
#pragma once

#include "core/bully/config.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim {

inline void read_bully_keys(Reader& config, bully::Config& bully) {
  key::read(config, "heartbeat", key::positive_duration, bully.heartbeat,
            "Heartbeat interval of the coordinator.");
  key::read(config, "heartbeat_timeout", key::positive_duration, bully.heartbeat_timeout,
            "Silence after which the coordinator is presumed dead. Must exceed `heartbeat`.");
  key::read(config, "answer_timeout", key::positive_duration, bully.answer_timeout,
            "Time to wait for an ANSWER message.");
  key::read(
      config, "coordinator_timeout", key::positive_duration, bully.coordinator_timeout,
      "Time to wait for a COORDINATOR message after an ANSWER. Must exceed `answer_timeout`.");
  key::read(config, "start_with_highest", key::boolean, bully.start_with_highest,
            "Start with the highest id as coordinator, so that a large cluster starts without n² "
            "messages.");
}

}  // namespace lockstep::sim
