// The sum of the remarks of stored runs and sweeps, for the commands that show their numbers.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "sim/world/remarks.hpp"

namespace lockstep::sim {

class ResultRemarks {
 public:
  // `file` is one of the files that a run or a sweep writes. Any other file adds nothing, and
  // neither does a result that was added before. Throws BrokenRun if its list is damaged.
  void add(const std::filesystem::path& file);

  // The checks that were not judged, and then each remark once.
  [[nodiscard]] std::vector<std::string> lines() const;
  void print() const;  // to the standard error

 private:
  std::vector<std::string> unjudged_;
  Remarks sum_;
  std::uint64_t runs_ = 0;
  std::set<std::filesystem::path> folders_;
};

}  // namespace lockstep::sim
