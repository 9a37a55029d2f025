// The fields of a proposal or a decision that the invariants compare.
#pragma once

#include <string>

#include "core/base/strong.hpp"
#include "sim/base/payload.hpp"

namespace lockstep::byzantine {

struct NoticeFields {
  std::string slot, value;  // JSON, with the same text for equal values; empty if missing
  NodeId proposer;
};

// REQUIRES: the notice's body is JSON.
[[nodiscard]] NoticeFields notice_fields(const hosted::Payload& notice);

}  // namespace lockstep::byzantine
