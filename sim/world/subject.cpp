#include "sim/world/subject.hpp"

#include <string>

#include "sim/scenario/fuzz_limits.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr Subject protocol_subject;

constexpr Subject maelstrom_subject{.plural = "Maelstrom programs",
                                    .run_cost = RunCost::medium,
                                    .shows_steps = false,
                                    .starts_processes = true,
                                    .needs_scenario_file = true,
                                    .has_load_in_config = true,
                                    .files = Subject::Files::command,
                                    .ready_after = milliseconds(100),  // just after `init`
                                    .may_restart = true,
                                    .repairs = Subject::Repairs::planned};

constexpr Subject server_subject{.plural = "servers",
                                 .run_cost = RunCost::high,
                                 .shows_steps = false,
                                 .shows_system_calls = true,
                                 .starts_processes = true,
                                 .needs_scenario_file = true,
                                 .keeps_expectations = true,
                                 .has_phases = true,
                                 .files = Subject::Files::folders,
                                 .ready_after = std::nullopt,
                                 .may_restart = true,
                                 .repairs = Subject::Repairs::observed};

}  // namespace

// A user's protocol may have the name of another subject.
const Subject& subject_of(const ProtocolFormat& format) {
  if (runs_programs(format)) return server_subject;
  return runs_maelstrom(format) && is_built_in(format.name) ? maelstrom_subject : protocol_subject;
}

const Subject& subject_of(const Json& scenario) {
  const std::string name = scenario.value("protocol", "");
  if (name == programs_protocol_name) return server_subject;
  return name == "maelstrom" ? maelstrom_subject : protocol_subject;
}

}  // namespace lockstep::sim
