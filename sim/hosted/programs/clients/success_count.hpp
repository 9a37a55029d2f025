// Counts how some of the clients' operations ended.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "sim/check/history.hpp"

namespace lockstep::sim::programs {

struct SuccessCount {
  std::uint64_t all = 0, sent = 0, ok = 0;
  std::uint64_t local = 0;  // the successes that no server had a part in
  std::map<std::string, std::uint64_t> errors;

  void add(const HistoryOperation& operation, bool is_local) {
    ++all;
    if (is_local) ++local;
    if (!operation.was_sent()) return;
    ++sent;
    if (operation.outcome == HistoryOperation::Outcome::ok)
      ++ok;
    else if (!operation.reason.empty())
      ++errors[operation.reason];
  }
  [[nodiscard]] bool are_all_local() const { return ok > 0 && local == ok; }
  [[nodiscard]] std::string usual_error() const {
    if (errors.empty()) return {};
    const auto count = [](const auto& entry) { return entry.second; };
    return " (most often " + std::ranges::max_element(errors, {}, count)->first + ")";
  }
};

}  // namespace lockstep::sim::programs
