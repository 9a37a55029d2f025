// All that is needed to generate one scenario of a guided campaign.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::sim::guided {

// `fuzz --without` switches these off.
enum class Strategy : std::uint8_t {
  broad,
  dense,
  feedback,
  timers,
  races,
  losses,
  priorities,
  crashes,
  forgeries,
  bridges,
  rounds,
  epochs,
  duplicates,
  attrition,
  restarts,
  composing,
  duels,
  delays,
  adversaries,
  crowds,
  eclipses,
  takeovers
};
inline constexpr std::array<std::string_view, 22> strategy_names{
    "broad",       "dense",     "feedback",  "timers",    "races",  "losses",
    "priorities",  "crashes",   "forgeries", "bridges",   "rounds", "epochs",
    "duplicates",  "attrition", "restarts",  "composing", "duels",  "delays",
    "adversaries", "crowds",    "eclipses",  "takeovers"};

struct Strategies {
  std::vector<std::string> without;
  bool needs_clients = false;  // a part of the workload is fixed, so epochs must have one too
  bool only_walks = false;

  [[nodiscard]] bool has(Strategy strategy) const {
    const std::string_view name = strategy_names[static_cast<std::size_t>(strategy)];
    return std::find(without.begin(), without.end(), name) == without.end();
  }
};

// One step of a run.
struct Moment {
  Duration at;
  std::uint32_t node = 1;
  bool changes_state = false;  // the step matters for a record or notice, not for a message
};

// What runs have shown about the protocol.
struct Traits {
  bool sends_at_start = false;
  std::vector<std::string> phases = {};       // of messages that carry a round, by their first use
  std::set<std::string> opening_phases = {};  // those of them that usually occur in the first round
};

struct Recipe {
  enum class Method : std::uint8_t {
    broad,      // the generator that built-in protocols use
    dense,      // a short run on a small cluster
    epochs,     // a dense run in which quorums take turns
    continued,  // `parent` up to `branch`, and new faults from there
    walk        // sim/search/walk, with its plan in `parent`
  };
  std::uint64_t seed = 0;
  Method method = Method::broad;
  Duration pace = {};       // the typical duration of a fault
  std::string parent = {};  // a dense or continued scenario, as JSON
  Moment branch = {};
  Traits traits = {};
  Duration timeout = {};  // after which the nodes probably notice a failure
  bool is_warm = false;   // the campaign is past its warm-up, or has a corpus
};

}  // namespace lockstep::sim::guided
