// From a draft to a Scenario, without writing its faults. The action of a fault is parsed only
// once, however often its draft is read.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct ParseContext;
struct ParserTables;

// The same scenario, or the same ScenarioError, as parse_scenario(name, scenario_text(draft)). Only
// its texts `effective` and `resolved` may lack their indentation and the faults.
[[nodiscard]] Scenario read_draft(const std::string& name, const Json& settings,
                                  const DraftFaults& faults);
[[nodiscard]] inline Scenario read_draft(const std::string& name, const Draft& draft) {
  return read_draft(name, draft.settings, draft.faults);
}

struct Overridden {
  Draft draft;  // with the overrides and the shared values put in
  Scenario scenario;
};
// The same for parse_scenario(name, scenario_text(draft), overrides).
[[nodiscard]] Overridden read_overridden(const std::string& name, const Draft& draft,
                                         const Overrides& overrides);

// These two are for sim/world/scenario_reading.cpp, as in parser_tables.hpp.
[[nodiscard]] Scenario read_draft(const ParserTables& tables, const std::string& name,
                                  const Json& settings, const DraftFaults& faults);
[[nodiscard]] Overridden read_overridden(const ParserTables& tables, const std::string& name,
                                         const Draft& draft, const Overrides& overrides);

// Throws ScenarioError, which names `file` but has no position.
[[nodiscard]] std::vector<Fault> read_draft_faults(const std::string& file,
                                                   std::span<const DraftFault> drafts,
                                                   const ParseContext& context);

}  // namespace lockstep::sim
