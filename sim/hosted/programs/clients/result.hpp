// How one operation has ended, as a client sees it.
#pragma once

#include <string>
#include <utility>

#include "sim/check/history.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {

// Ends the reason of a read that got status 404 from a template which does not say what that means.
inline constexpr const char* missing_absent_hint = " (the template has no 'absent')";

struct ClientResult {
  HistoryOperation::Outcome outcome = HistoryOperation::Outcome::ok;
  std::string reason = {};  // unless ok
  Json value = nullptr;     // null if absent, a list of elements, or a single value
  bool swapped = false;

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
