// Measurements that the benchmarks share.
#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <functional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

#include "core/base/check.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/worker_pool.hpp"

namespace lockstep::sim {

[[nodiscard]] inline double peak_mebibytes(decltype(RUSAGE_SELF) process = RUSAGE_SELF) {
  rusage used{};
  getrusage(process, &used);
  return static_cast<double>(used.ru_maxrss) / 1024;
}

// The user and system time of this process, and of the children that it has waited for.
[[nodiscard]] inline double cpu_seconds_with_children() {
  double seconds = 0;
  for (const auto process : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage used{};
    getrusage(process, &used);
    for (const timeval& time : {used.ru_utime, used.ru_stime})
      seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  }
  return seconds;
}

// The value whose key is in the middle, or the upper one of two. REQUIRES: at least one value.
template <class T, class Key = std::identity>
[[nodiscard]] T median(std::vector<T> values, Key key = {}) {
  std::ranges::sort(values, {}, key);
  return values[values.size() / 2];
}

template <class Function, class Key = std::identity>
[[nodiscard]] auto median_of(int runs, Function function, Key key = {}) {
  std::vector<decltype(function())> values;
  for (int run = 0; run < runs; ++run) values.push_back(function());
  return median(std::move(values), key);
}

// Calls `function` in worker processes with `count` numbers from `first` on. The results come back
// in that order, as bytes, so they must not hold pointers. Throws the first error.
template <class Function, class Result = std::invoke_result_t<Function, std::uint64_t>>
[[nodiscard]] std::vector<Result> in_workers(std::uint64_t first, std::uint64_t count,
                                             unsigned workers, Function function) {
  static_assert(std::is_trivially_copyable_v<Result>);
  Jobs jobs;
  for (std::uint64_t i = 0; i < count; ++i) jobs.numbers.push_back(first + i);
  jobs.workers = workers;
  jobs.perform = [&](std::uint64_t number) {
    const Result result = function(number);
    return std::string(reinterpret_cast<const char*>(&result), sizeof result);
  };
  const JobResults done = run_jobs(jobs, [](std::uint64_t) {});
  if (done.interrupted) throw Interrupted();
  if (!done.errors.empty()) throw std::runtime_error(done.errors.front());
  check(done.answers.size() == count, "a job answers or fails");
  std::vector<Result> results;
  for (const auto& [number, bytes] : done.answers)
    std::memcpy(&results.emplace_back(), bytes.data(), sizeof(Result));
  return results;
}

// SimGrid serves one run per process, and peak memory is measured per process.
template <class Function>
[[nodiscard]] auto in_own_process(Function function) {
  return in_workers(0, 1, 1, [&](std::uint64_t) { return function(); }).front();
}

}  // namespace lockstep::sim
