#include "core/advanced_bully/messages.hpp"

#include <utility>

#include "core/base/overloaded.hpp"

namespace lockstep::advanced_bully {

void seal(Message& message, Seal with) {
  message = std::visit(Overloaded{[](Sealed& sealed) { return std::move(sealed); },
                                  [&](auto& word) {
                                    return Sealed{with, std::move(word)};
                                  }},
                       message);
}

std::optional<Seal> unseal(Message& message) {
  auto* const sealed = std::get_if<Sealed>(&message);
  if (sealed == nullptr) return std::nullopt;
  const Seal had = sealed->seal;
  message = std::visit([](auto& word) { return Message(std::move(word)); }, sealed->word);
  return had;
}

}  // namespace lockstep::advanced_bully
