// Tells the runs of a campaign or a sweep from a single run, which can afford slower tests.
#pragma once

#include <unistd.h>

namespace lockstep::hosted {

inline const pid_t process_of_single_runs = getpid();  // the workers are its forks

[[nodiscard]] inline bool is_worker_process() { return getpid() != process_of_single_runs; }

}  // namespace lockstep::hosted
