// The experiments of `lockstepctl experiment` (docs/how-to/measure.md). They see members
// through HTTP alone, so those may run anywhere. Each throws Stop where it cannot begin; what goes
// wrong later is its result.
#pragma once

#include <optional>
#include <string>

#include "node/cmd/lockstepctl/commands.hpp"
#include "node/cmd/lockstepctl/experiment/result.hpp"

namespace lockstep::ctl::experiment {

struct MessagesWords {
  std::uint32_t messages = 100, clients = 10;
};
[[nodiscard]] Result messages(const Common& common, const MessagesWords& words);

struct FailoverWords {
  std::optional<Duration> pause;  // in place of its death
  Duration within = seconds(60);  // for the next leader
};
[[nodiscard]] Result failover(const Common& common, const FailoverWords& words);

struct RegionsWords {
  std::uint32_t pings = 20;
  std::string names;  // "Iowa,Belgium,Taiwan", by ascending id; empty: n1, n2, …
};
[[nodiscard]] Result regions(const Common& common, const RegionsWords& words);

}  // namespace lockstep::ctl::experiment
