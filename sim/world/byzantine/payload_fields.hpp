// Access to the fields of a payload, for the faults that alter messages. The simulator's templates
// find these overloads by argument-dependent lookup.
#pragma once

#include <string_view>
#include <vector>

#include "sim/base/payload.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/faults/message_kind.hpp"
#include "sim/world/faults/rewrite.hpp"

namespace lockstep::hosted {

inline std::string_view alternative_name(const Payload& payload) { return payload.type; }
inline sim::MessageKind kind_of_message(const Payload& payload) { return {payload.type, {}}; }

// As sim::rewrite.
bool rewrite(Payload& payload, std::string_view path, const sim::Change& change);
// Changes the payload's type. Fields that both types have keep their values.
void convert(Payload& payload, const PayloadType& type);

// Null if there is no such type.
[[nodiscard]] const PayloadType* find_type(const std::vector<PayloadType>& types,
                                           std::string_view name);
// Whether the body is a JSON object with the type's fields, each of the right kind.
[[nodiscard]] bool conforms(const Payload& payload, const PayloadType& type);

}  // namespace lockstep::hosted
