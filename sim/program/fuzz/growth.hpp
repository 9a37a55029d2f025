// Records the run in which a campaign first reached each state, event and fault case. This shows
// whether a longer campaign would still reach something new. A protocol has a limited number of
// each, so memory does not grow with the number of runs.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/program/fuzz/worker_messages.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {

inline constexpr const char* growth_file_name = "growth.csv";

class Growth {
 public:
  // Runs count from 1 and may come in any order. A replay of the corpus is run 0.
  void add_run(std::uint64_t run, const RunSummary& summary);

  // All that was added, for add_shard() in another process.
  [[nodiscard]] Json firsts() const;
  // Call this in the order of the seeds. The shard's runs follow those of the earlier shards.
  void add_shard(const Json& firsts, std::uint64_t runs);

  // These take the number of runs of the whole campaign.
  [[nodiscard]] Json json(std::uint64_t runs) const;
  [[nodiscard]] std::string text(std::uint64_t runs) const;
  [[nodiscard]] std::string csv(std::uint64_t runs) const;

 private:
  enum Kind : std::uint8_t { state, event, fault_case, uncounted };
  using ByKind = std::array<std::uint64_t, uncounted>;
  struct First {
    std::uint64_t run;
    Kind kind;
  };
  struct Point {
    std::uint64_t run = 0;
    ByKind reached = {};
  };
  struct Curve {
    std::vector<Point> points;  // from run 0 to the last run
    ByKind last_new = {};
  };

  // Returns the entry if it is new, and otherwise null.
  First* note(std::uint64_t hash, First first);
  [[nodiscard]] Curve curve(std::uint64_t runs) const;

  std::unordered_map<std::uint64_t, First> firsts_;  // by hash
  std::uint64_t runs_of_shards_ = 0;
};

}  // namespace lockstep::sim
