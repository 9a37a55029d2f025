// Trouble: why a request to the agenda is not carried out, as its client is told.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <utility>

#include "core/agenda/commands.hpp"

namespace lockstep::agenda {

// what() says what is wrong and what to do.
struct Trouble : std::runtime_error {
  Trouble(unsigned http_status, std::string_view kind, const std::string& reason)
      : std::runtime_error(reason), status(http_status), why(kind) {}
  unsigned status;
  std::string_view why;  // for programs; of static storage
  std::string allow;     // the methods to name in a 405 response
};

[[nodiscard]] inline Trouble malformed(const std::string& reason) {
  return {400, "malformed", reason};
}
[[nodiscard]] Trouble trouble_of(const Refusal& refusal);
[[nodiscard]] Trouble unavailable();

// What waits for the cluster takes a Fail and what is to be done then, and calls one of them once.
// A Trouble that the latter throws goes to the former.
using Fail = std::function<void(const Trouble&)>;
void attempt(const Fail& fail, const auto& work) {
  try {
    work();
  } catch (const Trouble& trouble) {
    fail(trouble);
  }
}

}  // namespace lockstep::agenda
