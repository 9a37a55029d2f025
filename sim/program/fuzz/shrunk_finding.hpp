// Shrinks a campaign's finding for a few seconds, and explains the result. Other processes do the
// work, so that nothing which happens to them changes the campaign's verdict.
#pragma once

#include "sim/program/fuzz/flags.hpp"
#include "sim/program/fuzz/summary.hpp"

namespace lockstep::sim {

// A paragraph for the first saved violation of each rule. Stops at an interruption.
void print_shrunk_findings(const FindingsByKind& findings, const FuzzFlags& flags);

}  // namespace lockstep::sim
