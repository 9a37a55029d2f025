#include "sim/hosted/programs/protocol.hpp"

#include <sys/resource.h>

#include "sim/hosted/programs/output_checks.hpp"
#include "sim/hosted/programs/testbed.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/faults/server_specs.hpp"

namespace lockstep::sim::programs {
namespace {

ProtocolFormat programs_format() {
  ProtocolFormat format;
  format.name = programs_protocol_name;
  format.read_config = check_node_config;
  format.read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); };
  format.has_clients = format.has_records = true;
  format.roles = {"leader", "follower"};
  const std::size_t space = kill_verb.find(' ');
  format.verbs = {std::string(kill_verb.substr(0, space))};
  format.witnesses = with_those_of_the_world({"killed"}, true);
  for (const FaultTraits& kind : server_fault_table()) {
    format.verbs.emplace_back(kind.key);
    format.witnesses.emplace_back(kind.sign);
  }
  format.read_arguments = [space](const std::string& verb, Reader& reader, std::uint32_t) {
    if (find_server_spec(verb) != nullptr) return read_server_arguments(verb, reader);
    return std::string(kill_verb.substr(space + 1));
  };
  for (const std::string_view name : traffic_names)
    format.messages.push_back({std::string(name), {}});
  format.operations = client_operations();
  for (const char* impossible : {"kept_silent", "lied", "equivocated", "replayed", "forged",
                                 "twins", "torn_tail", "start_refused", "misdirected", "tail_lost"})
    std::erase(format.witnesses, impossible);
  format.rules = client_rules();
  format.rules.insert(format.rules.end(), {log_line_rule, assertion_rule});
  format.rules.insert(format.rules.end(),
                      {crashed_rule, exited_rule, stuck_rule, restart_rule, "internal check"});
  format.server_keys = node_keys();
  return format;
}

// This process holds several descriptors for each socket and file of the programs.
void raise_descriptor_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);  // if this fails, only large runs are affected
}

Outcome run_programs(const Scenario& scenario, Fabric& fabric, const RunOptions& options) {
  if (options.real != nullptr || options.encoded != nullptr || options.replay != nullptr ||
      options.director != nullptr) {
    throw ScenarioError(scenario.file, {}, "protocol",
                        "servers cannot be explored or run on real nodes; use 'run' without "
                        "--on, or 'fuzz'");
  }
  static const std::optional<std::string> obstacle = supervisor::virtual_time_obstacle();
  if (obstacle) {
    throw ScenarioError(
        scenario.file, {}, "protocol",
        "this host cannot supervise programs (" + *obstacle +
            "); use Linux on x86-64 without a debugger, set "
            "kernel.yama.ptrace_scope to at most 1, and let a container use ptrace");
  }
  raise_descriptor_limit();
  return run_testbed(scenario, fabric, options);
}

}  // namespace

Protocol programs_protocol() {
  programs_table = {check_node_config, check_scenario, files_of_programs};
  return {programs_format(), run_programs, std::nullopt};
}

}  // namespace lockstep::sim::programs
