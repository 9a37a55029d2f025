// The scenario key `edits`: changes to a run that take effect right after a numbered step, and so
// cannot affect that step or an earlier one. docs/reference/scenarios.md describes them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim {

class Reader;
class RunObserver;
struct ParseContext;
struct ProtocolFormat;
struct Scenario;

struct Edit {
  enum class Kind : std::uint8_t { deliver, delay, drop, duplicate, fire, fault, operation };

  std::uint64_t step = 0;  // 0: before the nodes start
  Kind kind = Kind::fault;
  std::uint64_t message = 0;
  std::string name;  // of the timer; or the message's description, which is optional
  Duration delay;
  NodeId node;            // whose timer fires
  std::size_t index = 0;  // in Scenario::faults or Workload::script
};

struct Edits {
  static constexpr std::size_t max_count = 10'000;

  std::vector<Edit> list;           // sorted by step
  RunObserver* observer = nullptr;  // set only by the debugger (sim/world/edited_run.hpp)
};

// False for the requests that rebuild a cluster, because their presence in a scenario changes how
// the nodes are set up.
[[nodiscard]] bool is_editable_request(const ProtocolFormat& format, std::string_view verb);

// Call this when the rest of the scenario has been read. Each edit adds an equivalent fault or
// scripted operation to the scenario, at a time that no run reaches. A check that depends on the
// kinds of faults in a scenario therefore also takes the edits into account.
void read_edits(Reader& top, const ParseContext& context, Scenario& scenario);

}  // namespace lockstep::sim
