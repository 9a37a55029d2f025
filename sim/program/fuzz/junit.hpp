// A report in the JUnit XML format, which CI servers display.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::sim {

struct JUnitCase {
  enum class Result : std::uint8_t { passed, failure, error, skipped };
  std::string name;
  Result result = Result::passed;
  std::string message = {}, details = {};
  double seconds = 0;
};

// Creates the file's folder if necessary. Throws OutputError.
void write_junit(const std::filesystem::path& path, const std::string& suite,
                 const std::vector<JUnitCase>& cases);

}  // namespace lockstep::sim
