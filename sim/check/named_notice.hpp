// The notices that an author's check names as the evidence of a violation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep::sim {

// It is counted back from the violation, so the latest part of a trace is enough to find it.
struct NamedNotice {
  NodeId node;
  std::string type;
  std::uint64_t later = 0;  // how many notices of this type the node has emitted since
};

// Set for every check that a protocol's author wrote, even if the check names no notice. The
// message of such a check is free text, from which a report must not infer steps.
using NamedNotices = std::optional<std::vector<NamedNotice>>;

}  // namespace lockstep::sim
