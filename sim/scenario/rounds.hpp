// A scenario's keys `twins`, `rounds` and `calm` (docs/reference/byzantine.md).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/target.hpp"
#include "sim/scenario/treason.hpp"

namespace lockstep::sim {
class Reader;
struct ParseContext;
}  // namespace lockstep::sim

namespace lockstep::byzantine {

using sim::Instance;
// An instance that is in no group reaches all others.
using Groups = std::vector<std::vector<Instance>>;

// An empty member matches everything.
struct Drop {
  std::vector<Instance> from = {}, to = {};
  std::string phase = {};
};

struct Change {
  std::vector<NodeId> from;
  sim::Treason does;
};

// One entry of `rounds`.
struct Round {
  std::uint64_t first = 1, last = 1;
  NodeId leader = {};
  Groups partition = {};
  std::vector<std::pair<std::string, Groups>> phases = {};
  std::vector<Drop> drops = {};
  std::vector<Change> changes = {};
  std::vector<Instance> crash = {}, restart = {}, wipe = {};
};

struct Calm {
  std::optional<Duration> after = {};  // from a round's first message until its partition heals
  std::optional<Duration> progress_within = {};
  bool stop = true;  // the run ends when progress has been checked
};

struct Schedule {
  std::vector<NodeId> twins = {};
  std::vector<Round> rounds = {};  // ascending, without overlaps
  Calm calm = {};

  // The twins, and the senders of changed messages.
  [[nodiscard]] std::set<NodeId> faulty() const;
  // Null if the round is not listed.
  [[nodiscard]] const Round* find(std::uint64_t round) const;
};

// Returns null if the scenario has none of the three keys.
[[nodiscard]] std::shared_ptr<const Schedule> read_schedule(sim::Reader& top,
                                                            const sim::ParseContext& context);

}  // namespace lockstep::byzantine
