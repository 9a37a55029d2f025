// A violation that shows in the result of one read.
#pragma once

#include <string>
#include <utility>

#include "sim/check/history.hpp"
#include "sim/hosted/programs/clients/carrier.hpp"

namespace lockstep::sim::programs {

// `write` is the other operation that the text names, or null.
[[nodiscard]] inline Violation violation_at(const ClientContext& context,
                                            const HistoryOperation& read, std::string rule,
                                            std::string text, const HistoryOperation* write) {
  Violation violation{std::move(rule), std::move(text), context.asked.at(read.id), read.returned};
  if (write != nullptr) violation.operations.push_back(named_operation(*write));
  violation.operations.push_back(named_operation(read));
  return violation;
}

}  // namespace lockstep::sim::programs
