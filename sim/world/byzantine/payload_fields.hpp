// The field editor for messages in JSON form. The simulator's templates find the functions in
// `hosted` by argument-dependent lookup. Those in `byzantine` also know signatures and hashes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json_tree.hpp"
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

namespace lockstep::byzantine {

using hosted::JsonTree;

[[nodiscard]] JsonTree body_of(const hosted::Payload& payload);

// The values at a path such as "votes.round". The path passes through every item of a list, and
// may leave out the name of a variant's alternative.
[[nodiscard]] std::vector<JsonTree*> fields_at(JsonTree& tree, std::string_view path);

// The values that certain fields can take, such as the names of an enum, each as JSON.
using Choices = std::vector<std::vector<std::string>>;

// Both change every value within the field. A text gets the amount appended, except that a hash
// keeps its length. Adding an odd amount inverts a boolean. One of the `choices` moves on in its
// list.
void add_amount(JsonTree& field, std::int64_t amount, const Choices& choices);
void set_amount(JsonTree& field, std::int64_t amount);
// In place of a number, a node may be written as "n3".
void set_json(JsonTree& field, std::string_view json);

// Removes the fields that the other type lacks.
void keep_fields_of(JsonTree& body, const sim::MessageFormat& type);
// Changes the outermost field `signer`, if it names `from`.
void replace_signer(JsonTree& body, NodeId from, NodeId to);

}  // namespace lockstep::byzantine
