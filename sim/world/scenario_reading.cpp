// Calls the parser with the registered protocols and with all kinds of faults.
#include <algorithm>

#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parser_tables.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

// The latest protocol of a name is the one that counts.
static const ProtocolFormat* find_selectable_format(std::string_view name) {
  const auto& all = protocols();
  const auto found = std::find_if(all.rbegin(), all.rend(),
                                  [&](const Protocol& one) { return one.format.name == name; });
  return found == all.rend() || !found->format.program.empty() ? nullptr : &format_named(name);
}

const ParserTables& parser_tables() {
  static constexpr ParserTables tables{.protocol_names = protocol_names,
                                       .format_named = format_named,
                                       .format_of_program = format_of_program,
                                       .fault_specs = fault_specs,
                                       .find_fault_spec = find_fault_spec,
                                       .spec_of = spec_of,
                                       .find_format = find_selectable_format};
  return tables;
}

Scenario load_scenario(const std::string& path, const Overrides& overrides) {
  return load_scenario(parser_tables(), path, overrides);
}

Scenario parse_scenario(const std::string& name, std::string_view text,
                        const Overrides& overrides) {
  return parse_scenario(parser_tables(), name, text, overrides);
}

Scenario read_generated(const std::string& name, const Json& json) {
  return read_generated(parser_tables(), name, json);
}

Overridden read_overridden(const std::string& name, const Draft& draft,
                           const Overrides& overrides) {
  return read_overridden(parser_tables(), name, draft, overrides);
}

Scenario read_draft(const std::string& name, const Json& settings, const DraftFaults& faults) {
  return read_draft(parser_tables(), name, settings, faults);
}

Scenario scenario_at(const Scenario& scenario, const Overrides& point) {
  return scenario_at(parser_tables(), scenario, point);
}

std::vector<NamedFile> files_named_by(const Scenario& scenario) {
  return files_named_by(parser_tables(), scenario);
}

std::vector<ReadFile> files_read_by(const Scenario& scenario) {
  return files_read_by(parser_tables(), scenario);
}

}  // namespace lockstep::sim
