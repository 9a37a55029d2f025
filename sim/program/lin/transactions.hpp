// The part of `lin` that checks a history of transactions and prints the verdict.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/program/lin/elle_history.hpp"

namespace lockstep::sim {

struct TransactionCheckOptions {
  std::string file;
  std::string_view format;
  std::vector<std::string> models;  // empty: strict-serializable
  std::uint64_t steps = 0;
  bool json = false, strict = false;
};

// Returns the exit code. A check that is incomplete is undecided.
[[nodiscard]] int check_transactions(const ElleHistory& history, TransactionCheckOptions options);

}  // namespace lockstep::sim
