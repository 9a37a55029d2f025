// A scenario from the keys that a test cares about, and what is wrong with it.
#pragma once

#include <string>

#include "sim/scenario/parse.hpp"
#include "sim/scenario/says_for_tests.hpp"

namespace lockstep::sim {

inline Scenario story_with(const std::string& keys, const Overrides& overrides = {}) {
  const std::string head = R"({"format": 1, "title": "t", "protocol": "raft", "duration": "3 s",)";
  return parse_scenario("story", head + "\n" + keys + "}", overrides);
}

// Empty where it is read.
inline std::string flaw_of_story(const std::string& keys, const Overrides& overrides = {}) {
  try {
    (void)story_with(keys, overrides);
  } catch (const ScenarioError& error) {
    return error.what();
  }
  return "";
}

}  // namespace lockstep::sim
