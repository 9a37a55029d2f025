#include "sim/hosted/declared_limits.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <string>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::hosted {
namespace {

void require_limit(bool holds, const std::string& key, const std::string& otherwise) {
  if (!holds) throw std::invalid_argument("the fuzzer's limit " + key + " " + otherwise);
}

std::string spared_target(const std::string& name, const Description& description) {
  if (sim::parse_numbered_range(name, 'n')) return name;
  std::vector<std::string> known{"n1", "n1..n3"};
  for (const MachineKind& kind : description.kinds) {
    if (name == kind.name || name == "kind " + kind.name) return "kind " + kind.name;
    known.push_back(kind.name);
  }
  throw std::invalid_argument("the fuzzer's limit never_fail has " + sim::in_quotes(name) +
                              ", which is no node, range or kind; " + sim::suggestion(name, known));
}

}  // namespace

sim::Json declared_limits(const Description& description) {
  const Fuzzing& fuzzing = description.fuzzing;
  sim::Json limits;
  for (const auto& [key, count] :
       {std::pair{"max_down", fuzzing.max_down}, std::pair{"max_crashed", fuzzing.max_crashed}}) {
    require_limit(count != 0U, key, "is 0; to have no crashes, leave 'crash' out of its faults");
    if (count) limits[key] = *count;
  }
  for (const std::string& name : fuzzing.never_fail)
    limits["never_fail"].push_back(spared_target(name, description));
  for (const auto& [key, time] :
       {std::pair{"recovery_time", fuzzing.recovery_time},
        std::pair{"max_pause", fuzzing.max_pause}, std::pair{"max_jump", fuzzing.max_jump},
        std::pair{"max_skew", fuzzing.max_skew}}) {
    if (!time) continue;
    // A bare number of milliseconds or seconds would arrive as a few nanoseconds.
    require_limit(*time == Duration(0) || (*time >= Duration(1000) && *time <= seconds(3600)), key,
                  "is " + to_text(*time) + "; give it a duration from 1 us to 1 h");
    limits[key] = to_text(*time);
  }
  require_limit(fuzzing.max_pause != Duration(0), "max_pause",
                "is 0; to have no pauses, leave 'pause' out of its faults");
  require_limit(!fuzzing.recovery_time || fuzzing.max_down, "recovery_time",
                "has no effect without max_down; set that too");
  if (const auto drift = fuzzing.max_drift) {
    require_limit(*drift >= 0 && *drift <= 0.5, "max_drift",
                  "must be from 0 to 0.5; write 0.1 for 10 %");
    limits["max_drift"] = std::to_string(std::lround(*drift * 1e6)) + " ppm";
  }
  if (is_synchronous(description)) limits["max_delay"] = to_text(description.byzantine->max_delay);
  return limits;
}

bool is_synchronous(const Description& description) {
  return description.byzantine && description.byzantine->timing == byzantine::Timing::synchronous;
}

void apply_timing(Description& description) {
  using byzantine::Timing;
  if (!description.byzantine) return;
  const Timing timing = description.byzantine->timing;
  const Duration bound = description.byzantine->max_delay;
  if (timing == Timing::unspecified || timing == Timing::asynchronous) {
    if (bound == Duration(0)) return;
    throw std::invalid_argument(
        "only synchronous and partially synchronous timing have a max_delay; choose one of them, "
        "or leave max_delay out");
  }
  if (bound < milliseconds(1) || bound > seconds(3600)) {
    throw std::invalid_argument("the Byzantine declaration's max_delay is " + to_text(bound) +
                                "; give it a duration from 1 ms to 1 h");
  }
  Fuzzing& fuzzing = description.fuzzing;
  fuzzing.latency = bound;
  fuzzing.timescale = std::max(fuzzing.timescale, bound);
  if (timing != Timing::synchronous || !fuzzing.faults) return;
  const auto untimely = std::ranges::find_if(*fuzzing.faults, [](const std::string& kind) {
    return sim::fault_traits(kind).is_untimely();
  });
  if (untimely == fuzzing.faults->end()) return;
  throw std::invalid_argument("a synchronous network excludes the fault " +
                              sim::in_quotes(*untimely) + "; leave it out of the fuzzer's faults");
}

}  // namespace lockstep::hosted
