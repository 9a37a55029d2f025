// Changes to a message in its JSON form.
#pragma once

#include <string_view>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/world/byzantine/declaration.hpp"

namespace lockstep::byzantine {

using hosted::JsonTree;

[[nodiscard]] JsonTree body_of(const Payload& payload);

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
