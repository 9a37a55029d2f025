// ApiError: why a request to the agenda is not carried out, as its client is told.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <utility>

#include "core/agenda/commands.hpp"

namespace lockstep::agenda {

// what() says what is wrong and what to do.
struct ApiError : std::runtime_error {
  ApiError(unsigned http_status, std::string_view kind, const std::string& reason)
      : std::runtime_error(reason), status(http_status), why(kind) {}
  unsigned status;
  std::string_view why;      // for programs; of static storage
  std::string allow;         // the methods to name in a 405 response
  std::string_view mistake;  // if not empty, narrows down `why`; of static storage
  std::string about;         // if not empty, the name that the error is about
};

[[nodiscard]] inline ApiError malformed(const std::string& reason, std::string_view mistake = {},
                                        const std::string& about = {}) {
  ApiError error(400, "malformed", reason);
  error.mistake = mistake;
  error.about = about;
  return error;
}
[[nodiscard]] ApiError api_error_of(const Refusal& refusal);
[[nodiscard]] ApiError unavailable();

// What waits for the cluster takes a Fail and what is to be done then, and calls one of them once.
// A ApiError that the latter throws goes to the former.
using Fail = std::function<void(const ApiError&)>;
void attempt(const Fail& fail, const auto& work) {
  try {
    work();
  } catch (const ApiError& trouble) {
    fail(trouble);
  }
}

}  // namespace lockstep::agenda
