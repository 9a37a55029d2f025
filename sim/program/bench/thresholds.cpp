#include "sim/program/bench/thresholds.hpp"

#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "sim/program/bench/bare_loop.hpp"

namespace lockstep::sim {

void print_thresholds(const std::vector<Threshold>& thresholds) {
  fmt::print("\ncosts, as multiples of a baseline that was measured in this run\n");
  for (const auto& [key, label, ratio, most] : thresholds) {
    fmt::print("{:<64} {:>14.{}f}   at most {}{}\n", label, ratio, most < 10 ? 2 : 0, most,
               ratio > most ? "  MISSED" : "");
  }
}

nlohmann::ordered_json thresholds_json(const std::vector<Threshold>& thresholds) {
  auto json = nlohmann::ordered_json::object();
  for (const auto& [key, label, ratio, most] : thresholds)
    json[key] = {{"ratio", ratio}, {"at_most", most}, {"met", ratio <= most}};
  return json;
}

double in_bare_events(double cpu_seconds) {
  return cpu_seconds * 1e9 / bare_loop_ns_per_event(500'000);
}

}  // namespace lockstep::sim
