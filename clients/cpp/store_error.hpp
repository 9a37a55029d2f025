// StoreError: why a call of RemoteStore has no result, and what is known of its effect.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "core/kv/outcomes.hpp"

namespace lockstep::node {

struct StoreError : std::runtime_error {
  enum class Kind : std::uint8_t {
    unreachable,  // no member answers
    refused,      // nothing was changed, and asking again will not help
    fenced_out,   // nothing was changed: the lock of its fence is held no more
    failed,       // nothing was changed: no leader answered in time
    unknown,      // it may have taken effect, once, or may yet
  };
  StoreError(Kind of, const std::string& sentence, std::optional<kv::Why> said = {})
      : std::runtime_error(sentence), kind(of), why(said), cause(sentence) {}
  // what() is the cause, a semicolon and the advice.
  static StoreError with_advice(Kind of, const std::string& problem, const std::string& advice) {
    StoreError error(of, problem + "; " + advice);
    error.cause = problem;
    return error;
  }

  Kind kind;
  std::optional<kv::Why> why;  // where the store itself refused
  std::string cause;           // what() without the client's advice to its caller
};

}  // namespace lockstep::node
