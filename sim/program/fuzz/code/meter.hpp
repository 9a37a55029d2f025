// A meter measures which parts of a protocol's code run, with the usual tool of its language.
//
// Workers and their child processes end without warning. Each meter therefore has them put what a
// run reached into a shared folder before the run's result is reported.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "sim/program/fuzz/code/reached_code.hpp"

namespace lockstep::sim::code {

class Meter {
 public:
  virtual ~Meter() = default;

  // The environment variables of the workers, each as NAME=VALUE.
  [[nodiscard]] virtual std::vector<std::string> variables() const = 0;
  // A worker calls this after each run.
  virtual void save() const {}
  // What the workers have saved. Throws std::runtime_error.
  [[nodiscard]] virtual ReachedCode read() const = 0;
};

// These try their tool at once, and throw std::runtime_error with a remedy if it cannot work.
// `folder` is empty, and outlives the meter.
[[nodiscard]] std::unique_ptr<Meter> python_meter(const std::string& program,
                                                  const std::filesystem::path& folder);
[[nodiscard]] std::unique_ptr<Meter> go_meter(const std::string& program,
                                              const std::filesystem::path& folder);
// For the protocols that are linked into this program.
[[nodiscard]] std::unique_ptr<Meter> gcov_meter(const std::filesystem::path& folder);

// Runs a tool, and returns its stdout. Throws std::runtime_error with its stderr if it fails.
[[nodiscard]] std::string output_of_tool(const std::vector<std::string>& words,
                                         const std::string& input = "");

extern const char go_instrumenter[];  // the text of instrument.go

}  // namespace lockstep::sim::code
