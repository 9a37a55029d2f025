// One run of a shrinker's candidate in a worker process: the task, the run and the answer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/program/common/worker_pool.hpp"
#include "sim/search/fuzz/shrink.hpp"

namespace lockstep::sim {

struct CandidateRun {
  std::vector<RunEnd> ends;
  std::optional<std::uint64_t> digest = {};  // none if the run did not end by itself
  std::vector<Look> looks = {};              // for the ends that are violations; without histories
  std::vector<HistoryOperation> history = {};  // only of a failure, and if a pass may need it
};

[[nodiscard]] std::string candidate_task(const Json& scenario, bool tests_shared_state);
[[nodiscard]] std::string run_candidate(const std::string& task);
[[nodiscard]] CandidateRun candidate_run_from(const WorkerAnswer& answer);

}  // namespace lockstep::sim
