// The commands about people, their sessions, rooms and teams (commands.hpp).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

inline constexpr std::size_t most_sessions = 32;  // of a person: the oldest gives way
inline constexpr std::size_t most_teams = 64;     // in one, at any depth, and of one event

Outcome perform(Desk& desk, const Enrol& wish);
Outcome perform(Desk& desk, const AddRoom& wish);
Outcome perform(Desk& desk, const ChangePerson& wish);
Outcome perform(Desk& desk, const SignIn& wish);
Outcome perform(Desk& desk, const SignOut& wish);
Outcome perform(Desk& desk, const FoundTeam& wish);
Outcome perform(Desk& desk, const SetRole& wish);
Outcome perform(Desk& desk, const Nest& wish);
Outcome perform(Desk& desk, const SetAddresses& wish);
Outcome perform(Desk& desk, const Dissolve& wish);

// Adds who has joined that team, or one inside it, as the asker's guests; some perhaps twice. The
// asker is one of them. It is the superior of all below it, where it leads a team with a hierarchy.
[[nodiscard]] std::optional<Refusal> add_members(Desk& desk, const std::string& team,
                                                 std::vector<Guest>& guests);

}  // namespace lockstep::agenda
