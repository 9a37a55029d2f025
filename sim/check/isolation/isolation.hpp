// Checks a history of transactions against a consistency model.
//
// The anomalies are Adya's (G0, G1a, G1b, G1c, G2). As in Elle, every value is written only once to
// a key, so a read identifies its writer. The check first looks for cycles among the dependencies
// that the reads reveal. It then searches for an order of the remaining writes.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/check/maelstrom/rpc.hpp"

namespace lockstep::sim::maelstrom {

[[nodiscard]] const std::vector<std::string>& model_names();

struct IsolationOptions {
  bool lists = false;
  std::string model;                 // one of model_names()
  std::uint64_t steps = 50'000'000;  // the limit of the search; the same on every machine
  std::function<std::string(const Rpc&)> origin = &Rpc::origin;
  bool zero_is_absent = true;  // a read of 0 finds an empty register, unless 0 is written to it
};

// Without violations and notes, the history is proven to satisfy the model. A note says which part
// of the check is missing. REQUIRES: all successful replies are well-formed.
[[nodiscard]] Findings check_isolation(const History& history, const IsolationOptions& options);
// The same with a limit that grows with the history.
void check_isolation(const History& history, bool lists, const std::string& model,
                     Findings& findings);

}  // namespace lockstep::sim::maelstrom
