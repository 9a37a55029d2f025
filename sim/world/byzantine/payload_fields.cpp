#include "sim/world/byzantine/payload_fields.hpp"

#include <algorithm>

#include "core/text/parse_number.hpp"

namespace lockstep::hosted {
namespace {

using text::JsonPart;

std::string_view first_key(std::string_view path) { return path.substr(0, path.find('.')); }

// Visits the values at the path. With `skip_alternatives`, the path may leave out the key of a
// nested object that has only one member.
void visit_path(JsonTree& tree, std::string_view path, bool skip_alternatives, const auto& visit,
                bool nested = false) {
  if (path.empty()) return visit(tree);
  const std::string_view key = first_key(path);
  const std::string_view rest = path.substr(std::min(path.size(), key.size() + 1));
  const bool skip =
      tree.kind == JsonPart::list || (skip_alternatives && nested && tree.items.size() == 1);
  for (JsonTree& item : tree.items) {
    if (item.key == key || skip)
      visit_path(item, item.key == key ? rest : path, skip_alternatives, visit, true);
  }
}

void rewrite_value(JsonTree& tree, const sim::Change& change) {
  if (const auto number = tree.integer()) {
    tree.scalar = std::to_string(sim::detail::changed(*number, change));
  } else if (tree.kind == JsonPart::truth) {
    tree.scalar = sim::detail::changed(tree.scalar == "true", change) ? "true" : "false";
  } else if (tree.kind == JsonPart::text) {
    tree.scalar += std::to_string(change.amount);
  }
  for (JsonTree& item : tree.items) {
    if (item.key.empty()) rewrite_value(item, change);  // the items of a list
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
  visit_path(*body, path, false, [&](JsonTree& value) { rewrite_value(value, change); });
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

namespace lockstep::byzantine {
namespace {

using text::JsonPart;

void add_to_number(JsonTree& field, std::int64_t amount) {
  if (const auto number = field.integer()) {
    std::int64_t sum = 0;
    if (!__builtin_add_overflow(*number, amount, &sum)) field.scalar = std::to_string(sum);
  } else if (const auto large = text::parse_number<std::uint64_t>(field.scalar)) {
    field.scalar = std::to_string(*large + static_cast<std::uint64_t>(amount));
  }
}

void add_to_text(std::string& text, std::int64_t amount) {
  constexpr std::string_view digits = "0123456789abcdef";
  if (text.size() == 64 && text.find_first_not_of(digits) == std::string::npos) {
    text[0] = digits[(digits.find(text[0]) + static_cast<std::size_t>(amount)) % digits.size()];
  } else {
    text += std::to_string(amount);
  }
}

bool advance_choice(JsonTree& field, std::int64_t amount, const Choices& choices) {
  for (const auto& values : choices) {
    const std::int64_t size = std::ssize(values);
    const std::int64_t index =
        std::find(values.begin(), values.end(), field.dump()) - values.begin();
    if (index == size) continue;
    set_json(field, values[static_cast<std::size_t>((index + size + amount % size) % size)]);
    return true;
  }
  return false;
}

bool is_content(const JsonTree& item) { return item.key != "signer" && item.key != "signature"; }

}  // namespace

JsonTree body_of(const hosted::Payload& payload) { return JsonTree::parse(payload.body).value(); }

std::vector<JsonTree*> fields_at(JsonTree& tree, std::string_view path) {
  std::vector<JsonTree*> found;
  if (!path.empty())
    hosted::visit_path(tree, path, true, [&](JsonTree& value) { found.push_back(&value); });
  return found;
}

void add_amount(JsonTree& field, std::int64_t amount, const Choices& choices) {
  if (amount == 0 || advance_choice(field, amount, choices)) return;
  if (field.kind == JsonPart::number) add_to_number(field, amount);
  if (field.kind == JsonPart::text) add_to_text(field.scalar, amount);
  if (field.kind == JsonPart::truth && amount % 2 != 0)
    field.scalar = field.scalar == "true" ? "false" : "true";
  for (JsonTree& item : field.items) {
    if (is_content(item)) add_amount(item, amount, choices);
  }
}

void set_amount(JsonTree& field, std::int64_t amount) {
  if (field.kind == JsonPart::null) field.kind = JsonPart::number;
  if (field.kind == JsonPart::number) field.scalar = std::to_string(amount);
  if (field.kind == JsonPart::text) add_to_text(field.scalar, amount);
  if (field.kind == JsonPart::truth) field.scalar = amount > 0 ? "true" : "false";
  for (JsonTree& item : field.items) {
    if (is_content(item) && item.kind != JsonPart::null) set_amount(item, amount);
  }
}

void set_json(JsonTree& field, std::string_view json) {
  JsonTree value = JsonTree::parse(json).value();
  if (field.kind == JsonPart::number && value.kind == JsonPart::text &&
      value.scalar.starts_with('n')) {
    if (auto node = JsonTree::parse(value.scalar.substr(1)); node && node->integer())
      value = *std::move(node);
  }
  value.key = std::move(field.key);
  field = std::move(value);
}

void keep_fields_of(JsonTree& body, const sim::MessageFormat& type) {
  std::erase_if(body.items, [&](const JsonTree& item) {
    const std::string key = is_content(item) ? item.key : "signer";
    return std::none_of(type.fields.begin(), type.fields.end(),
                        [&](const std::string& path) { return hosted::first_key(path) == key; });
  });
}

void replace_signer(JsonTree& body, NodeId from, NodeId to) {
  if (body.kind != JsonPart::object) return;
  const bool is_signed = body.find("signer") != nullptr;
  for (JsonTree& item : body.items) {
    if (!is_signed) replace_signer(item, from, to);
    if (item.key == "signer" && item.integer() == from.value()) set_amount(item, to.value());
  }
}

}  // namespace lockstep::byzantine
