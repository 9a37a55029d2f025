// Reads the behaviours of Byzantine nodes, for the `traitor` fault and for a round's `changes`.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim {

// `item` has one behaviour, such as {"lie": {…}}, besides the keys that the caller has taken.
[[nodiscard]] Treason read_treason(Reader item, const ParseContext& context);

// Refuses the key of `value` unless the protocol has a Byzantine declaration.
void require_declaration(const Value& value, const ProtocolFormat& format);
// The declared phases, and the names of all messages and replies.
[[nodiscard]] std::vector<std::string> phase_names(const ProtocolFormat& format);
// The items of a list, which must not be empty, or else the value itself.
[[nodiscard]] std::vector<Value> one_or_more(const Value& value);

}  // namespace lockstep::sim
