#include "core/kv/operation.hpp"

namespace lockstep::kv {

const std::string& key_in(const Operation& operation) {
  static const std::string none;
  const auto key = [](const auto& one) -> const std::string& {
    if constexpr (requires { one.key; }) return one.key;
    return none;
  };
  const auto* const fenced = std::get_if<Fenced>(&operation);
  return fenced != nullptr ? std::visit(key, fenced->write) : std::visit(key, operation);
}

}  // namespace lockstep::kv
