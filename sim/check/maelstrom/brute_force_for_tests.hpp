// Shared by the tests that compare a checker with a brute-force version of its definition.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <cstdlib>
#include <string>

#include "core/base/random.hpp"
#include "sim/check/maelstrom/rpc.hpp"

namespace lockstep::sim::maelstrom {

// LOCKSTEP_HISTORIES replaces the number of random histories for each checker.
inline std::uint64_t history_count(std::uint64_t usual) {
  const char* const count = std::getenv("LOCKSTEP_HISTORIES");
  return count == nullptr ? usual : std::stoull(count);
}

inline Rpc::Result random_result(Random& random) {
  const std::uint64_t roll = random.below(12);
  return roll < 9 ? Rpc::Result::ok : roll < 11 ? Rpc::Result::unknown : Rpc::Result::failed;
}

inline bool has_bit(std::uint64_t set, std::size_t index) { return (set >> index & 1) != 0; }

inline std::string history_text(const History& history) {
  std::string text;
  for (const Rpc& rpc : history) {
    const char* const problem = rpc.result == Rpc::Result::failed ? "failed" : "unknown";
    text += fmt::format("\nc{} n{} {}..{}{} {} -> {}", rpc.client, rpc.node, rpc.invoked.ns(),
                        rpc.returned.ns(), rpc.is_final ? " final" : "", rpc.request.dump(),
                        rpc.ok() ? rpc.reply : problem);
  }
  return text;
}

}  // namespace lockstep::sim::maelstrom
