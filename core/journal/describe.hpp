// Turns a step of any state machine into a journal record.
//
// A message is tagged with a hash of its content, so repeated messages share a tag. A driver whose
// envelopes carry a unique number should put that number into Step::cause and Step::sent instead.
#pragma once

#include <variant>
#include <vector>

#include "core/base/digest.hpp"
#include "core/base/machine.hpp"
#include "core/journal/format.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::journal {

[[nodiscard]] std::uint64_t digest_of(const auto& value) {
  Digest digest;
  fold(digest, value);
  return digest.value();
}

// Call this before the step. The record then describes a failed step, so it can be appended as it
// is if the state machine throws.
template <class Start, class Message, class... Others>
void describe_event(Instant now, const std::variant<Start, Received<Message>, Others...>& event,
                    Step& step) {
  const auto* received = std::get_if<Received<Message>>(&event);
  step.kind = Kind::failed;
  step.now = now;
  step.event.clear();
  wire::encode(event, step.event);
  step.from = received != nullptr ? received->from : nobody;
  step.cause = received != nullptr ? digest_of(received->message) : 0;
  step.sent.clear();
  step.digest = 0;
}

// Call this after the step, before the effects are carried out.
template <class Message, class... Others>
void describe_effects(const std::vector<std::variant<Send<Message>, Others...>>& effects,
                      Step& step) {
  step.kind = Kind::step;
  step.digest = digest_of(effects);
  for (const auto& effect : effects) {
    if (const auto* send = std::get_if<Send<Message>>(&effect))
      step.sent.push_back({send->to, digest_of(send->message)});
  }
}

}  // namespace lockstep::journal
