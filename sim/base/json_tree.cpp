#include "sim/base/json_tree.hpp"

#include "core/text/json_escaper.hpp"
#include "core/text/parse_number.hpp"

namespace lockstep::hosted {
namespace {

using text::JsonPart;

// The reader is at the first part of the value.
bool read_tree(text::JsonReader& reader, JsonTree& tree) {
  tree.kind = reader.part();
  if (tree.kind != JsonPart::object && tree.kind != JsonPart::list) {
    tree.scalar = reader.text();
    return true;
  }
  while (reader.next()) {
    if (reader.part() == JsonPart::end) return true;
    if (tree.items.empty()) tree.items.reserve(4);
    JsonTree& item = tree.items.emplace_back();
    if (reader.part() == JsonPart::key) {
      item.key = reader.text();
      if (!reader.next()) return false;
    }
    if (!read_tree(reader, item)) return false;
  }
  return false;
}

void write_tree(const JsonTree& tree, std::string& out) {
  const bool object = tree.kind == JsonPart::object;
  if (!object && tree.kind != JsonPart::list) {
    out += tree.kind == JsonPart::text ? json_string(tree.scalar) : tree.scalar;
    return;
  }
  out += object ? '{' : '[';
  for (const JsonTree& item : tree.items) {
    if (&item != tree.items.data()) out += ',';
    if (object) out += json_string(item.key) + ':';
    write_tree(item, out);
  }
  out += object ? '}' : ']';
}

}  // namespace

std::optional<JsonTree> JsonTree::parse(std::string_view json) {
  text::JsonReader reader(json, {.depth = max_depth, .values = json.size()});
  JsonTree tree;
  if (!reader.next() || !read_tree(reader, tree) || reader.next() || reader.flaw())
    return std::nullopt;
  return tree;
}

const JsonTree* JsonTree::find(std::string_view name) const {
  for (const JsonTree& item : items) {
    if (item.key == name) return &item;
  }
  return nullptr;
}

std::optional<std::int64_t> JsonTree::integer() const {
  return kind == Kind::number ? text::parse_number<std::int64_t>(scalar) : std::nullopt;
}

std::string JsonTree::dump() const {
  std::string out;
  write_tree(*this, out);
  return out;
}

std::string json_string(std::string_view value) {
  static constexpr text::JsonEscaper escaper("");
  std::string out = "\"";
  escaper.append(value, out);
  out += '"';
  return out;
}

}  // namespace lockstep::hosted
