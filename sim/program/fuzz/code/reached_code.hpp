// The lines, branches and functions of a protocol's source files, and whether each of them ran.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/document.hpp"

namespace lockstep::sim::code {

class ReachedCode {
 public:
  struct Share {
    std::uint64_t ran = 0, total = 0;
  };
  struct Totals {
    Share lines, branches, functions;
  };
  struct Function {
    std::string name, file;
    std::uint64_t line = 0;
  };

  // A part may be added several times, and has run if it did so once. Files have absolute paths.
  void add_line(const std::string& file, std::uint64_t line, bool ran);
  // `number` tells the branches of one line apart.
  void add_branch(const std::string& file, std::uint64_t line, std::uint64_t number, bool ran);
  // The first name that is added for a line stays.
  void add_function(const std::string& file, std::uint64_t line, const std::string& name, bool ran);

  // {FILE: {"lines": [[LINE, RAN]], "branches": [[LINE, NUMBER, RAN]],
  //         "functions": [[LINE, NAME, RAN]]}}
  void add(const Json& files);
  [[nodiscard]] Json json() const;

  [[nodiscard]] Totals totals() const;
  [[nodiscard]] std::vector<Function> functions_never_run() const;
  // A tracefile, as geninfo(1) describes it. Each count is 0 or 1.
  [[nodiscard]] std::string lcov() const;

 private:
  struct File {
    std::map<std::uint64_t, bool> lines;
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> branches;
    std::map<std::uint64_t, std::pair<std::string, bool>> functions;

    void add_to(Totals& totals) const;
    [[nodiscard]] std::string lcov_functions() const;
  };

  std::map<std::string, File> files_;
};

}  // namespace lockstep::sim::code
