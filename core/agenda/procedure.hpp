// A command of the agenda as an action of the store: for who asks, and for the group that answers.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "core/agenda/commands.hpp"
#include "core/agenda/desk.hpp"
#include "core/kv/actions.hpp"
#include "core/kv/outcomes.hpp"

namespace lockstep::agenda {

[[nodiscard]] kv::Procedure procedure_of(const Command& command);
// Adds the keys. False: they would be too many, or none of them is new.
[[nodiscard]] bool widen(kv::Procedure& procedure, const Needs& needs);
// Nothing where it answers no procedure.
[[nodiscard]] std::optional<Outcome> outcome_in(const kv::Committed& committed);

// The encoded outcome, which goes as the one item of a kv::Committed; and the writes.
[[nodiscard]] std::pair<std::string, Writes> run(const std::string& command, const Values& values);

}  // namespace lockstep::agenda
