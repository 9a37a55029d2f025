// Counts how some of the clients' operations ended.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/base/ratio.hpp"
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
  // The reason and the remedy, if too few operations succeeded for a verdict.
  [[nodiscard]] std::optional<std::string> shortfall(Ratio least) const {
    if (all == 0) {
      return "no operation was made, so there is nothing to judge; keep a server running and ready "
             "while the workload lasts";
    }
    if (ok > 0 && ok * least.denominator >= all * least.numerator) return std::nullopt;
    return fmt::format(
        "only {} of {} operations succeeded{}, which is too few to judge; check the client, make "
        "the faults milder, or lower config.client.min_success",
        ok, all, usual_error());
  }
};

}  // namespace lockstep::sim::programs
