// What a scenario may call a message: by its name, or by that of the message which it wraps.
#pragma once

#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/visit.hpp"

namespace lockstep::sim {

struct MessageKind {
  std::string_view name, wrapped;

  [[nodiscard]] bool is(std::string_view kind) const { return name == kind || wrapped == kind; }
};

// A wrapper has its message in a variant called `word` or `answer`.
template <class Message>
[[nodiscard]] MessageKind kind_of_message(const Message& message) {
  if constexpr (Variant<Message>) {
    MessageKind kind;
    visit_inline([&kind](const auto& one) { kind = kind_of_message(one); }, message);
    return kind;
  } else if constexpr (requires { alternative_name(message.word); }) {
    return {Message::name, alternative_name(message.word)};
  } else if constexpr (requires { alternative_name(message.answer); }) {
    return {Message::name, alternative_name(message.answer)};
  } else {
    return {Message::name, {}};
  }
}

}  // namespace lockstep::sim
