// Finds durations that a program has probably given in seconds or milliseconds. The step protocol
// counts nanoseconds, so such a duration is far shorter than its author intended.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::child {

// The warnings for the defaults of settings and arguments.
[[nodiscard]] std::vector<std::string> short_durations_in(const hosted::Description& description);

// One short delay may be the rest of a longer one, so only a timer's longest delay counts.
class TimerDelays {
 public:
  void add(std::string_view label, Duration delay);
  // Leaves out the timers of which one of the `warnings` speaks already.
  void add_remarks(std::string_view program, const std::set<std::string>& warnings,
                   sim::Remarks& remarks) const;

 private:
  std::map<std::string, Duration, std::less<>> longest_;  // by name, without arguments
};

}  // namespace lockstep::child
