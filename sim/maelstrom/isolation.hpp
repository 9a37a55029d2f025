// Checks a history of transactions against a consistency model.
//
// The anomalies are Adya's (G0, G1a, G1b, G1c, G2). As in Elle, every value is written only once to
// a key, so a read identifies its writer. A list also reveals the order of its versions. The order
// of a register's versions is known only in part, so some anomalies on registers go unnoticed.
#pragma once

#include <string>
#include <vector>

#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

[[nodiscard]] const std::vector<std::string>& model_names();

// REQUIRES: all successful replies are well-formed, and `model` is one of model_names().
void check_isolation(const History& history, bool lists, const std::string& model,
                     Findings& findings);

}  // namespace lockstep::sim::maelstrom
