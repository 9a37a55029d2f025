// Builds the failures of a protocol's code. Each keeps its cause beside its message, because a
// campaign counts failures with the same cause as one.
#pragma once

#include <string>
#include <string_view>

#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {

// Its message is "CAUSE: DETAILS".
[[nodiscard]] inline MachineFailed failure_with_details(const std::string& cause,
                                                        const std::string& details) {
  return {machine_failure, cause + ": " + details, "", cause};
}

// In the step protocol, this begins an error that names an exception and its line.
inline constexpr std::string_view exception_marker = "raised ";

// Gives a failure that has no cause the one that docs/reference/step_protocol.md derives from the
// message. A protocol's own code may send or throw such a failure.
[[nodiscard]] inline MachineFailed with_cause(MachineFailed failure) {
  if (!failure.cause.empty()) return failure;
  const std::string_view message = failure.what();
  failure.cause = message.substr(0, message.find(": "));
  const std::size_t exception = failure.cause.find(exception_marker);
  failure.is_cause_exact = exception != std::string::npos;
  if (failure.is_cause_exact) failure.cause.erase(0, exception);
  return failure;
}

// The failure of `who`, with its circumstances in parentheses. Those are no part of the cause.
[[nodiscard]] inline MachineFailed failure_of(const std::string& who, const MachineFailed& failed,
                                              const std::string& circumstances) {
  const std::string message = failed.what();
  const std::string subject = message.starts_with(who) ? "" : who + " ";
  const MachineFailed inner = with_cause(failed);
  return {failed.rule, subject + message + " (" + circumstances + ")", failed.details,
          inner.is_cause_exact ? inner.cause : subject + inner.cause, inner.is_cause_exact};
}

// The same if the circumstances tell apart the failures that have neither details nor a line.
[[nodiscard]] inline MachineFailed specific_failure_of(const std::string& who,
                                                       const MachineFailed& failed,
                                                       const std::string& circumstances) {
  MachineFailed outer = failure_of(who, failed, circumstances);
  if (!outer.is_cause_exact && with_cause(failed).cause == failed.what()) outer.cause.clear();
  return outer;
}

}  // namespace lockstep::hosted
