// PlacementFlags, which run.hpp declares.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/base/process/programs.hpp"
#include "sim/program/run/run.hpp"
#include "sim/real/in_lockstepd.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

void PlacementFlags::add_to(command_line::Word& word) {
  using command_line::one_of;
  word.flag(
      "--on", one_of(on, {"simulator", "processes", "hosts"}),
      "where to run; processes starts real nodes on this machine, and hosts on other machines");
  word.flag("--node", one_of(node, {"generic", "lockstepd"}),
            "with --on processes: the kind of node to start (default: lockstepd if it contains the "
            "protocol)");
  word.flag("--clients", one_of(clients, {"controller", "hosts"}),
            "with --on processes or hosts: run the clients in this program, or in processes on the "
            "hosts of generic nodes");
  word.flag("--ssh COMMAND", ssh, "with --on hosts: use this command instead of ssh");
}

void PlacementFlags::refuse_contradictions() const {
  using command_line::BadUsage;
  if (on != "hosts" && ssh) throw BadUsage("--ssh applies only to --on hosts");
  if (on == "simulator" && !node.empty())
    throw BadUsage("--node applies only to real nodes; add --on processes");
  if (on == "simulator" && clients == "hosts")
    throw BadUsage("--clients applies only to real nodes; add --on processes or --on hosts");
  if (on == "hosts" && node == "lockstepd")
    throw BadUsage("--on hosts starts only generic nodes; omit --node, or use --on processes");
  if (clients == "hosts" && node == "lockstepd")
    throw BadUsage("--clients hosts needs generic nodes; omit --node or --clients");
}

bool PlacementFlags::uses_lockstepd(const Scenario& scenario) const {
  if (on != "simulator" && runs_programs(*scenario.format)) {
    throw ScenarioError(scenario.file, {}, "protocol",
                        "servers run only in the simulator; leave out --on");
  }
  if (on != "processes" || node == "generic" || clients == "hosts") return false;
  const auto& names = protocols_in_lockstepd;
  if (is_built_in(scenario.protocol) &&
      std::count(names.begin(), names.end(), scenario.protocol) > 0)
    return true;
  if (node.empty()) return false;
  throw ScenarioError(scenario.file, {}, "protocol",
                      fmt::format("lockstepd contains only the built-in protocols {}; use --node "
                                  "generic, which supports every protocol",
                                  fmt::join(names, ", ")));
}

std::string PlacementFlags::repeating() const {
  if (on == "simulator") return "";
  return " --on " + on + (hosts ? " " + shell_word(*hosts) : "") +
         (node == "generic" ? " --node generic" : "") +
         (clients == "hosts" ? " --clients hosts" : "");
}

}  // namespace lockstep::sim
