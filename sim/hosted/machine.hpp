// A type-erased state machine. The simulator is compiled once for this interface, so a protocol
// behind it needs no instantiation of its own, and may be written in any language.
//
// Events and effects are those of core/base/machine.hpp, with JSON payloads and named timers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/machine.hpp"
#include "core/text/line.hpp"
#include "sim/base/payload.hpp"

namespace lockstep::hosted {

// A machine may have any number of timers.
struct Timer {
  std::string label;
  static constexpr std::string_view name = "timer";
  static constexpr void fields(auto& self, auto&& visit) { visit("label", self.label); }
  friend bool operator==(const Timer&, const Timer&) = default;
};

// Found by argument-dependent lookup.
inline void say(text::Line& line, const Timer& timer) { line.put(text::Line::Word{timer.label}); }
inline std::string_view name_of(const Timer& timer) { return timer.label; }

struct Alphabet {
  using Message = Payload;
  using Request = Payload;
  using Reply = Payload;
  using Record = Payload;
  using Timer = hosted::Timer;
  using Notice = Payload;
};
using Event = lockstep::Event<Alphabet>;
using Effect = lockstep::Effect<Alphabet>;
using Effects = lockstep::Effects<Alphabet>;

// Thrown by a machine that cannot continue. The simulator ends the run with a violation of `rule`,
// and adds the node, the step and the event to the message.
struct MachineFailed : std::runtime_error {
  MachineFailed(std::string violated, const std::string& message, std::string more = {},
                std::string own_cause = {}, bool is_exact = false)
      : std::runtime_error(message),
        rule(std::move(violated)),
        details(std::move(more)),
        cause(std::move(own_cause)),
        is_cause_exact(is_exact) {}
  std::string rule;
  std::string details;  // further lines, such as a traceback
  // As in sim::Violation. If this is empty, the message has the form "CAUSE" or "CAUSE: DETAILS".
  std::string cause;
  bool is_cause_exact;
};

// The usual rule for MachineFailed.
inline constexpr const char* machine_failure = "machine failure";
// The rule for a failure within Description::library, as opposed to its adapter.
inline constexpr const char* library_failure = "library failure";

struct Status {
  std::string_view role = "node";  // must stay valid as long as the protocol's Definition
  std::uint64_t term = 0;
  std::uint64_t commit = 0;
};

class Machine {
 public:
  virtual ~Machine() = default;

  // Appends to `effects`. May throw MachineFailed or CheckFailed.
  virtual void step(Instant now, const Event& event, Effects& effects) = 0;

  // Called after every step, so it must be cheap.
  [[nodiscard]] virtual Status status() const { return {}; }
  // One line for traces.
  [[nodiscard]] virtual std::string state_text() const { return {}; }
  // The value of one of Description::state, as "7", "n1 n2" or "none".
  [[nodiscard]] virtual std::string field(const std::string& /*name*/) const { return "none"; }
  // See core/base/machine.hpp.
  [[nodiscard]] virtual RecordSeq released() const { return {}; }

  // An independent copy, or null if the machine cannot be copied.
  [[nodiscard]] virtual std::unique_ptr<Machine> clone() const { return nullptr; }
  // REQUIRES: `other` belongs to the same Session.
  [[nodiscard]] virtual bool equals(const Machine& other) const { return this == &other; }

  // Takes the place of step() for an event that the driver has answered itself.
  virtual void skip_step() {}

  // The message that this effect of the latest step sends, as the protocol's own C++ type. Null if
  // there is none.
  [[nodiscard]] virtual const void* typed_message(std::size_t /*effect*/) const { return nullptr; }
};

}  // namespace lockstep::hosted
