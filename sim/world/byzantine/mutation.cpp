#include "sim/world/byzantine/mutation.hpp"

#include <algorithm>
#include <charconv>

namespace lockstep::byzantine {
namespace {

using Part = JsonTree::Kind;

std::string_view head_of(std::string_view path) { return path.substr(0, path.find('.')); }

void collect(JsonTree& tree, std::string_view path, bool nested, std::vector<JsonTree*>& found) {
  if (path.empty()) return found.push_back(&tree);
  const std::string_view key = head_of(path);
  for (JsonTree& item : tree.items) {
    if (item.key == key) {
      collect(item, path.substr(std::min(path.size(), key.size() + 1)), true, found);
    } else if (tree.kind == Part::list || (nested && tree.items.size() == 1)) {
      collect(item, path, true, found);
    }
  }
}

void add_to_number(JsonTree& field, std::int64_t amount) {
  if (const auto number = field.integer()) {
    std::int64_t sum = 0;
    if (!__builtin_add_overflow(*number, amount, &sum)) field.scalar = std::to_string(sum);
    return;
  }
  std::uint64_t large = 0;
  const char* const end = field.scalar.data() + field.scalar.size();
  const auto [stop, error] = std::from_chars(field.scalar.data(), end, large);
  if (error == std::errc() && stop == end)
    field.scalar = std::to_string(large + static_cast<std::uint64_t>(amount));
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

JsonTree body_of(const Payload& payload) { return JsonTree::parse(payload.body).value(); }

std::vector<JsonTree*> fields_at(JsonTree& tree, std::string_view path) {
  std::vector<JsonTree*> found;
  if (!path.empty()) collect(tree, path, false, found);
  return found;
}

void add_amount(JsonTree& field, std::int64_t amount, const Choices& choices) {
  if (amount == 0 || advance_choice(field, amount, choices)) return;
  if (field.kind == Part::number) add_to_number(field, amount);
  if (field.kind == Part::text) add_to_text(field.scalar, amount);
  if (field.kind == Part::truth && amount % 2 != 0)
    field.scalar = field.scalar == "true" ? "false" : "true";
  for (JsonTree& item : field.items) {
    if (is_content(item)) add_amount(item, amount, choices);
  }
}

void set_amount(JsonTree& field, std::int64_t amount) {
  if (field.kind == Part::null) field.kind = Part::number;
  if (field.kind == Part::number) field.scalar = std::to_string(amount);
  if (field.kind == Part::text) add_to_text(field.scalar, amount);
  if (field.kind == Part::truth) field.scalar = amount > 0 ? "true" : "false";
  for (JsonTree& item : field.items) {
    if (is_content(item) && item.kind != Part::null) set_amount(item, amount);
  }
}

void set_json(JsonTree& field, std::string_view json) {
  JsonTree value = JsonTree::parse(json).value();
  if (field.kind == Part::number && value.kind == Part::text && value.scalar.starts_with('n')) {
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
                        [&](const std::string& path) { return head_of(path) == key; });
  });
}

void replace_signer(JsonTree& body, NodeId from, NodeId to) {
  if (body.kind != Part::object) return;
  const bool is_signed = body.find("signer") != nullptr;
  for (JsonTree& item : body.items) {
    if (!is_signed) replace_signer(item, from, to);
    if (item.key == "signer" && item.integer() == from.value()) set_amount(item, to.value());
  }
}

}  // namespace lockstep::byzantine
