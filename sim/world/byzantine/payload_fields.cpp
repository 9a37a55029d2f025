#include "sim/world/byzantine/payload_fields.hpp"

#include <algorithm>
#include <string>

#include "sim/base/json_tree.hpp"

namespace lockstep::hosted {
namespace {

using text::JsonPart;

std::string_view first_key(std::string_view path) { return path.substr(0, path.find('.')); }

void rewrite_scalar(JsonTree& tree, const sim::Change& change) {
  if (const auto number = tree.integer()) {
    tree.scalar = std::to_string(sim::detail::changed(*number, change));
  } else if (tree.kind == JsonPart::truth) {
    tree.scalar = sim::detail::changed(tree.scalar == "true", change) ? "true" : "false";
  } else if (tree.kind == JsonPart::text) {
    tree.scalar += std::to_string(change.amount);
  }
}

void rewrite_tree(JsonTree& tree, std::string_view path, const sim::Change& change) {
  if (path.empty()) rewrite_scalar(tree, change);
  const std::string_view key = first_key(path);
  for (JsonTree& item : tree.items) {
    if (tree.kind == JsonPart::list) {
      rewrite_tree(item, path, change);
    } else if (item.key == key) {
      rewrite_tree(item, path.substr(std::min(path.size(), key.size() + 1)), change);
    }
  }
}

bool has_kind(const JsonTree& value, const Field& field) {
  if (value.key != field.name || value.kind == JsonPart::list) return true;  // nested values
  switch (field.kind) {
    case Field::Kind::any: return true;
    case Field::Kind::boolean: return value.kind == JsonPart::truth;
    case Field::Kind::text: return value.kind == JsonPart::text;
    default: return value.integer().has_value();
  }
}

std::string default_of(const Field& field) {
  if (first_key(field.name) != field.name) return "null";
  if (!field.otherwise.empty()) return field.otherwise;
  switch (field.kind) {
    case Field::Kind::any: return "null";
    case Field::Kind::boolean: return "false";
    case Field::Kind::text: return "\"\"";
    default: return "0";
  }
}

}  // namespace

bool rewrite(Payload& payload, std::string_view path, const sim::Change& change) {
  auto body = JsonTree::parse(payload.body);
  if (!body) return false;
  const std::string before = body->dump();
  rewrite_tree(*body, path, change);
  payload.body = body->dump();
  return payload.body != before;
}

void convert(Payload& payload, const PayloadType& type) {
  const JsonTree old = JsonTree::parse(payload.body).value_or(JsonTree());
  JsonTree body;
  body.kind = JsonPart::object;
  for (const Field& field : type.fields) {
    const std::string_view key = first_key(field.name);
    if (body.find(key) != nullptr) continue;
    const JsonTree* kept = old.find(key);
    body.items.push_back(kept != nullptr && has_kind(*kept, field)
                             ? *kept
                             : JsonTree::parse(default_of(field)).value());
    body.items.back().key = key;
  }
  payload = {type.name, body.dump()};
}

const PayloadType* find_type(const std::vector<PayloadType>& types, std::string_view name) {
  const auto found = std::find_if(types.begin(), types.end(),
                                  [&](const PayloadType& type) { return type.name == name; });
  return found == types.end() ? nullptr : &*found;
}

bool conforms(const Payload& payload, const PayloadType& type) {
  const auto body = JsonTree::parse(payload.body);
  if (!body || body->kind != JsonPart::object || body->dump() != payload.body) return false;
  return std::all_of(type.fields.begin(), type.fields.end(), [&](const Field& field) {
    const JsonTree* value = body->find(first_key(field.name));
    return value != nullptr && has_kind(*value, field);
  });
}

}  // namespace lockstep::hosted
