// The table of the scenario features that each kind of real node supports. The refusals and notes
// of a run come from this table, and so does the table in docs/reference/real_nodes.md.
// Limits of a single protocol in lockstepd are in that protocol's folder in node/harness/protocols.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::real {

struct Support {
  enum class Level : std::uint8_t { full, differs, refused };
  Level level = Level::full;
  std::string_view text = {};    // the difference, or the reason for the refusal
  std::string_view remedy = {};  // for a refusal
};

struct Feature {
  struct Context {
    const sim::Scenario& scenario;
    std::size_t hosts;
    const sim::Fault* fault;  // null unless the row is about faults
  };

  // A row is about either a setting or faults. If both members are empty, it is about any fault.
  std::string_view setting = {};              // a path in the scenario
  std::vector<std::string_view> faults = {};  // keys of FaultSpecs
  std::string_view label = {};                // for the manual; empty: the setting or the faults
  bool (*applies)(const Context&) = nullptr;  // null: always
  Support generic = {}, lockstepd = {};
};

// Every kind of fault has a row without `applies`. A run with any other kind fails a check.
[[nodiscard]] const std::vector<Feature>& features();

}  // namespace lockstep::real
