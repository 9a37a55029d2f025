// The agenda as a function from a command and the values of its keys to an outcome and writes
// (docs/explanation/agenda.md). It runs where an entry of a group's log is applied, or a
// transaction over groups is decided: so checks and writes are one step, whoever else asks.
//
// Promises that it touches no key that it was not given. Where it needs more it names them and
// changes nothing, as with the reconnaissance of Calvin (Thomson and others, 2012, 3.2.1). Any
// command and any values end in an outcome, within a bounded number of steps.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

[[nodiscard]] std::pair<Outcome, Writes> perform(const Command& command, const Values& values);

// Ascending: those that it needs whatever is stored, and for a new event without teams all.
[[nodiscard]] std::vector<std::string> first_keys(const Command& command);

}  // namespace lockstep::agenda
