// How `lin` reports the parts of a file that its verdict does not cover.
#pragma once

#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "sim/check/external/omissions.hpp"

namespace lockstep::sim {

inline constexpr const char* strict_doubt =
    "no violation was found, but --strict requires that every result is judged";

inline void print_not_judged(const Omissions& omitted) {
  for (const Omission& omission : omitted.list()) fmt::print("  not judged: {}\n", omission.text);
}

[[nodiscard]] inline nlohmann::ordered_json not_judged_json(const Omissions& omitted) {
  auto all = nlohmann::ordered_json::array();
  for (const Omission& omission : omitted.list()) {
    all.push_back({{"kind", omission.kind},
                   {"count", omission.count},
                   {"line", nullptr},
                   {"text", omission.text}});
    if (omission.first_line != 0) all.back()["line"] = omission.first_line;
  }
  return all;
}

}  // namespace lockstep::sim
