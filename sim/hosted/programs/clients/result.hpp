// How one operation has ended, as a client sees it.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "sim/check/history.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {

struct ClientResult {
  HistoryOperation::Outcome outcome = HistoryOperation::Outcome::ok;
  std::string reason = {};  // unless ok
  Json value = nullptr;     // null if absent, a list of elements, or a single value
  bool swapped = false;
  // The status of a reply that may mean an absent key, if the read's template has no 'absent'.
  std::optional<unsigned> unexplained_status = {};

  [[nodiscard]] bool is_ok() const { return outcome == HistoryOperation::Outcome::ok; }
  static ClientResult failed(std::string why) {
    return {HistoryOperation::Outcome::failed, std::move(why)};
  }
  static ClientResult unknown(std::string why) {
    return {HistoryOperation::Outcome::unknown, std::move(why)};
  }
};

// A server may return any bytes.
[[nodiscard]] inline std::string lenient_dump(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}
// A string without its quotes, and any other value as JSON.
[[nodiscard]] inline std::string bare_text(const Json& value) {
  return value.is_string() ? value.get<std::string>() : lenient_dump(value);
}

}  // namespace lockstep::sim::programs
