// What clients saw: operations with the interval in which each took effect, if it did.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/check/named_notice.hpp"
#include "sim/check/named_operation.hpp"

namespace lockstep::sim {

// The `reason` of an operation that never left its client. History files store this value.
inline constexpr std::string_view never_sent_reason = "never sent";

struct HistoryOperation {
  enum class Outcome : std::uint8_t {
    ok,      // it took effect, and this is what it returned
    failed,  // it certainly did not and never will take effect
    unknown  // it may take effect at any time after `invoked`, or never
  };
  std::uint64_t id = 0;  // place in the history
  NodeId client;
  // On a value: "put", "get", "delete", "append", "cas"; on a lock: "acquire", "release"; on
  // several registers at once: "txn".
  std::string verb;
  std::string key;
  std::string value;                    // put, append, cas: what it writes
  std::optional<std::string> expected;  // cas: what it expects; none: that the key is absent
  Instant invoked;
  Instant returned;  // meaningless while unknown
  Outcome outcome = Outcome::unknown;
  std::optional<std::string> found;  // ok get: what it read; none: the key was absent
  bool swapped = false;              // ok cas: whether it wrote
  std::string reason;                // failed, unknown: why
  struct Part {
    bool writes = false;
    std::string key;
    std::optional<std::string> value;  // written or found; none: absent
    friend bool operator==(const Part&, const Part&) = default;
  };
  std::vector<Part> parts;  // txn: in the order in which it does them
  // Place among all invocations and returns of the run, where the recorder knows it: tells which of
  // two at the same instant came first. 0: not known, then operations that touch are concurrent.
  std::uint64_t invoked_order = 0;
  std::uint64_t returned_order = 0;
  NodeId server = nobody;  // the node that answered, if a weak consistency model needs to know it

  // Faster than comparing `verb` with a literal, which calls strlen() and memcmp().
  [[nodiscard, gnu::always_inline]] bool is(std::string_view name) const {
    return verb.size() == name.size() && std::memcmp(verb.data(), name.data(), name.size()) == 0;
  }
  [[nodiscard]] bool was_sent() const { return reason != never_sent_reason; }
};

[[nodiscard]] inline NamedOperation named_operation(const HistoryOperation& one) {
  const bool is_ok = one.outcome == HistoryOperation::Outcome::ok;
  return {one.id,
          one.client,
          one.verb,
          one.invoked,
          is_ok ? std::optional(one.returned) : std::nullopt,
          one.found};
}

// A text is no history of the form it should have, or an operation is none that is known. what()
// says which line or operation, and why.
struct HistoryRefused : std::runtime_error {
  using std::runtime_error::runtime_error;
  HistoryRefused(const std::string& cause, const std::string& advice)
      : std::runtime_error(cause + "; " + advice), remedy(advice) {}
  std::string remedy = {};  // if it is known, the end of what()
};

struct Violation {
  std::string rule;  // "election safety"; one of the names the protocol lists
  std::string text;  // what exactly, with nodes, terms and indices
  NodeId node;
  Instant at;
  NamedNotices notices = {};
  // If code has failed: how it failed, without the details and the event that `text` adds.
  std::string cause = {};
  bool is_cause_exact = false;  // its numbers identify the failure too, as a line number does
  // If an assertion of the scenario is violated: its path, such as "expect.states[2]".
  std::string assertion = {};
  NamedOperations operations = {};  // those that `text` names
};

}  // namespace lockstep::sim
