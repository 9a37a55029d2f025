// The keys that several fault actions share.
#pragma once

#include "sim/scenario/key.hpp"

namespace lockstep::sim {

[[nodiscard]] inline Value need_who(Reader& action) {
  return key::need(action, "who", "targets",
                   "The [targets](reference/scenarios.md#targets) of the action.");
}

}  // namespace lockstep::sim
