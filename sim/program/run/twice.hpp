// run --twice: compares a run with its repetition in another process. The first run keeps its
// digest after each step, so the second finds the first step that differs although neither needs a
// trace.
#pragma once

#include <cstdint>
#include <fstream>
#include <string>

#include "sim/program/results/results.hpp"
#include "sim/program/run/output_log.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {

class FirstRun {
 public:
  void observe(RunOptions& options);
  // Repeats the run and fills in `record.twice`. If the runs differ, returns false, adds the
  // reasons to the outcome and makes a pass undecided.
  [[nodiscard]] bool repeat(const ScenarioFlags& flags, RunRecord& record, Outcome& outcome) const;

 private:
  std::string digests_;  // eight bytes for each step
  OutputLog output_;
};

class SecondRun {
 public:
  // The file has the output and the digests of the first run.
  explicit SecondRun(const std::string& path);
  void observe(RunOptions& options);
  // After the run: the number and text of the first step that differs, or null. For
  // unmodified programs, also the first bytes that differ.
  [[nodiscard]] Json difference();

 private:
  std::ifstream digests_;
  std::uint64_t equal_steps_ = 0;
  std::string differing_step_, first_output_;
  OutputLog output_;
};

}  // namespace lockstep::sim
