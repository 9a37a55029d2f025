// Collects the nodes' stderr from the steps of a run, and prints what the --log options ask for.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/hosted/maelstrom/settings.hpp"
#include "sim/program/maelstrom/options.hpp"
#include "sim/program/results/results.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim::maelstrom {

class NodeLogs {
 public:
  NodeLogs(const TestOptions& options, std::uint32_t nodes) : options_(options), logs_(nodes) {
    settings_.nodes = nodes;
  }
  NodeLogs(const TestOptions& options, const Settings& settings)
      : options_(options), settings_(settings), logs_(settings.nodes) {}

  // Leaves only the start of a long output in the step.
  void take_from(TracedStep& step);
  // Writes node-logs/n0.log and so on.
  void write(const RunFolder& folder) const;

 private:
  const TestOptions& options_;
  Settings settings_;
  std::vector<std::string> logs_;
};

}  // namespace lockstep::sim::maelstrom
