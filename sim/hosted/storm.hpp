// Detects a run that would practically never end, because its machines keep one another busy while
// simulated time hardly advances. The limits count steps, so the verdict is deterministic.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::hosted {

class StormDetector {
 public:
  static constexpr const char* rule = "message storm";

  // Each of the clients' `open_operations` may be on its way to every node.
  explicit StormDetector(std::uint32_t nodes, std::uint64_t open_operations = 0);

  // Both return an error message, or an empty string.
  [[nodiscard]] std::string stepped(Instant now, NodeId node, bool timer_fired);
  [[nodiscard]] std::string scheduled(std::uint64_t pending);
  // A fast workload is no storm, so each operation that ends allows some more steps and timers.
  void operation_ended() { ++operations_; }

 private:
  struct Window {
    Instant start;
    std::uint64_t count = 0;
    std::uint64_t earlier_operations = 0;
    // Returns the count, without `allowance` for each operation that has ended in the window.
    std::uint64_t add(Instant now, Duration length, std::uint64_t operations,
                      std::uint64_t allowance);
  };

  std::uint64_t limit_;
  Window steps_;
  std::vector<Window> timers_;             // by node
  std::optional<std::uint64_t> scripted_;  // the events that the scenario itself has scheduled
  std::uint64_t operations_ = 0;
};

}  // namespace lockstep::hosted
