// Which scenario, and what of it is different this time: flags that several words share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"
#include "support/command_line/word.hpp"

namespace lockstep::sim {

struct ScenarioFlags {
  std::string file;
  std::vector<std::string> settings;  // "path=value"
  std::optional<std::uint64_t> seed;
  std::string fabric;
  bool strict = false;  // then `settings` says so too

  // An empty `default_fabric` leaves --fabric out.
  void add_to(command_line::Word& word, const std::string& default_fabric,
              const std::string& file_is = "scenario file");
  // --strict is short for --set expect.strict=true.
  void add_strict_flag(command_line::Word& word);
  [[nodiscard]] Scenario load() const;  // throws ScenarioError
  [[nodiscard]] FabricKind kind() const;
  // What repeats it: "./lockstep WORD FILE --fabric …".
  [[nodiscard]] std::string repeating(const std::string& word) const;
};

}  // namespace lockstep::sim
