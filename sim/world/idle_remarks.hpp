// The kinds of remarks that a command treats specially when it adds up runs. Most of them say that
// a part of the scenario had no effect, which is normal in the scenarios that a fuzzer generates.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/world/remarks.hpp"

namespace lockstep::sim {

inline constexpr RemarkKind idle_fault{"idle_fault", Severity::note};
inline constexpr RemarkKind untriggered_fault{"untriggered_fault", Severity::note};
inline constexpr RemarkKind idle_traitor{"idle_traitor", Severity::note};
inline constexpr RemarkKind unfit_lie{"unfit_lie", Severity::note};
inline constexpr RemarkKind idle_adversary{"idle_adversary"};
inline constexpr RemarkKind unreached_rounds{"unreached_rounds"};

[[nodiscard]] inline bool concerns_idle_fault(std::string_view kind) {
  constexpr std::array kinds{idle_fault, untriggered_fault, idle_traitor,
                             unfit_lie,  idle_adversary,    unreached_rounds};
  return std::ranges::count(kinds, kind, &RemarkKind::name) > 0;
}

// The subject is the path of the scenario key.
inline constexpr RemarkKind unused_key{"unused_key"};
// The subject is the flag.
inline constexpr RemarkKind unused_flag{"unused_flag", Severity::note};
// This is only a note, because a correct check may forbid the notice.
inline constexpr RemarkKind notice_never_emitted{"notice_never_emitted", Severity::note};
inline constexpr RemarkKind incomplete_window{"incomplete_window"};
// The subject lists the Raft groups.
inline constexpr RemarkKind idle_group{"idle_group"};
inline constexpr RemarkKind isolated_peers{"isolated_peers"};

}  // namespace lockstep::sim
