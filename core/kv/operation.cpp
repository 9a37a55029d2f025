#include "core/kv/operation.hpp"

namespace lockstep::kv {

const std::string& key_in(const Operation& operation) {
  static const std::string none;
  if (const auto* asked = std::get_if<Authorized>(&operation)) {
    if (const auto* range = std::get_if<Range>(&asked->action)) return range->span.key;
    if (const auto* procedure = std::get_if<Procedure>(&asked->action))
      return procedure->keys.empty() ? none : procedure->keys.front();
    const auto* const wish = std::get_if<Transaction>(&asked->action);
    return wish == nullptr || wish->then.empty() ? none : wish->then.front().key;
  }
  const auto key = [](const auto& one) -> const std::string& {
    if constexpr (requires { one.key; }) return one.key;
    return none;
  };
  const auto* const fenced = std::get_if<Fenced>(&operation);
  return fenced != nullptr ? std::visit(key, fenced->write) : std::visit(key, operation);
}

}  // namespace lockstep::kv
