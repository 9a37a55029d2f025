// Plain operations, those that have no token, as actions; and what these came to, as the result
// that their client expects.
#pragma once

#include <cstdint>

#include "core/kv/operation.hpp"

namespace lockstep::kv {

enum class Plain : std::uint8_t { none, get, write, compare_and_set };

// Get, the four writes, and those under a fence.
[[nodiscard]] Plain plain_kind(const Operation& operation);
// Makes an Authorized like `as` of it. What is not plain stays.
Plain make_action(Operation& operation, const Authorized& as);
// For people who read a log: the plain write that make_action() makes this of, if there is one.
[[nodiscard]] Operation plain_form(const Operation& operation);
// Refused and FencedOut stay what they are.
[[nodiscard]] Result plain_result(Plain kind, Result result);

}  // namespace lockstep::kv
