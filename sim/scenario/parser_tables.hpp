// The parser knows no protocol and no kind of fault. Its caller passes it these tables.
// sim/world/scenario_reading.cpp defines the same functions without the parameter.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct ParserTables {
  // As in sim/scenario/format_lookup.hpp.
  std::vector<std::string> (*protocol_names)();
  const ProtocolFormat& (*format_named)(std::string_view name);
  const ProtocolFormat& (*format_of_program)(const std::string& path);
  // As in sim/scenario/fault_spec.hpp and faults.hpp.
  const std::vector<const FaultSpec*>& (*fault_specs)();
  const FaultSpec* (*find_fault_spec)(std::string_view key);
  const FaultSpec& (*spec_of)(const FaultAction& action);
  // Null unless format_named() has a protocol of exactly this name that is no program.
  const ProtocolFormat* (*find_format)(std::string_view name);
};

[[nodiscard]] Scenario load_scenario(const ParserTables& tables, const std::string& path,
                                     const Overrides& overrides);
[[nodiscard]] Scenario parse_scenario(const ParserTables& tables, const std::string& name,
                                      std::string_view text, const Overrides& overrides);
[[nodiscard]] Scenario read_generated(const ParserTables& tables, const std::string& name,
                                      const Json& json);
[[nodiscard]] Scenario scenario_at(const ParserTables& tables, const Scenario& scenario,
                                   const Overrides& point);
[[nodiscard]] std::vector<NamedFile> files_named_by(const ParserTables& tables,
                                                    const Scenario& scenario);
[[nodiscard]] std::vector<ReadFile> files_read_by(const ParserTables& tables,
                                                  const Scenario& scenario);

}  // namespace lockstep::sim
