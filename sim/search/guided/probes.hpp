// Sends the operations of a service straight to chosen nodes. Unlike a client, a probe reaches a
// deposed leader at the right moment, and does not repair lost data by retrying.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

// False if there is no service, or if only its clients can tell the result of an operation.
[[nodiscard]] bool accepts_probes(const hosted::Description& description);

class Probes : FaultWriter {
 public:
  explicit Probes(const FaultWriter& writer);

  // A write or another request, for whichever of the nodes serves it. The first node is preferred.
  // REQUIRES: `nodes` is not empty.
  void write(Duration at, const Names& nodes);
  // A read at each of the nodes.
  void read(Duration at, const Names& nodes);
  // Whether a write hides the loss of an earlier one from later reads.
  [[nodiscard]] bool overwrites() const;

 private:
  [[nodiscard]] Json draw_arguments(const hosted::PayloadType& type);
  void send(Duration at, const Names& nodes, const std::string& type, const Json& arguments);

  std::vector<const hosted::PayloadType*> reads_, writes_;
  std::vector<std::pair<std::string, Json>> repeatable_;  // earlier writes with an identity
  Json last_value_;
  const bool asks_all_ = !attacks_.roles.empty() || !restarts_ || dice_.one_in(4);
  const bool retries_ = dice_.one_in(3);
};

}  // namespace lockstep::sim::guided
