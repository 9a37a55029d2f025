// A report in the JUnit XML format, which CI servers display.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/world/check_list.hpp"

namespace lockstep::sim {

struct JUnitCase {
  enum class Result : std::uint8_t { passed, failure, error, skipped };
  std::string name;
  Result result = Result::passed;
  std::string message = {}, details = {};
  double seconds = 0;
};

// Adds a skipped test case for each check that was never judged.
void add_unjudged_checks(const CheckList& checks, const std::string& prefix,
                         std::vector<JUnitCase>& cases);

// Creates the file's folder if necessary. Throws OutputError.
void write_junit(const std::filesystem::path& path, const std::string& suite,
                 const std::vector<JUnitCase>& cases);

}  // namespace lockstep::sim
