#include "sim/base/json_tree.hpp"

#include <array>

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

// Reads what programs usually write, several times as fast as JsonReader: no spaces, no escapes,
// only ASCII and only integers. Each function returns false at anything else.
class PlainTreeReader {
 public:
  explicit PlainTreeReader(std::string_view json) : rest_(json) {}
  bool read(JsonTree& tree) { return value(tree, 0) && rest_.empty(); }

 private:
  bool skip(char expected) {
    if (!rest_.starts_with(expected)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  bool take(std::size_t size, std::string& out) {
    out.append(rest_.data(), size);
    rest_.remove_prefix(size);
    return true;
  }

  std::size_t end_of_run(std::size_t from, auto belongs) const {
    while (from < rest_.size() && belongs(rest_[from])) ++from;
    return from;
  }

  bool string(std::string& out) {
    static constexpr auto plain = [] {
      std::array<bool, 256> table{};
      for (std::size_t c = ' '; c <= '~'; ++c) table[c] = c != '"' && c != '\\';
      return table;
    }();
    const auto is_plain = [](char c) { return plain[static_cast<unsigned char>(c)]; };
    return skip('"') && take(end_of_run(0, is_plain), out) && skip('"');
  }

  bool items(JsonTree& tree, JsonPart kind, char end, std::size_t depth) {
    tree.kind = kind;
    if (depth == JsonTree::max_depth) return false;
    if (skip(end)) return true;
    tree.items.reserve(kind == JsonPart::object ? 6 : 4);
    do {
      JsonTree& item = tree.items.emplace_back();
      if (kind == JsonPart::object && !(string(item.key) && skip(':'))) return false;
      if (!value(item, depth + 1)) return false;
    } while (skip(','));
    return skip(end);
  }

  bool value(JsonTree& tree, std::size_t depth) {
    if (skip('{')) return items(tree, JsonPart::object, '}', depth);
    if (skip('[')) return items(tree, JsonPart::list, ']', depth);
    tree.kind = JsonPart::text;
    if (rest_.starts_with('"')) return string(tree.scalar);
    tree.kind = JsonPart::number;
    const std::size_t first = rest_.starts_with('-') ? 1 : 0;
    const std::size_t end = end_of_run(first, [](char c) { return c >= '0' && c <= '9'; });
    if (end > first) return (end == first + 1 || rest_[first] != '0') && take(end, tree.scalar);
    for (const std::string_view word : {"null", "true", "false"}) {
      tree.kind = word == "null" ? JsonPart::null : JsonPart::truth;
      if (rest_.starts_with(word)) return take(word.size(), tree.scalar);
    }
    return false;
  }

  std::string_view rest_;
};

void append_json_string(std::string_view value, std::string& out) {
  static constexpr text::JsonEscaper escaper("");
  out += '"';
  escaper.append(value, out);
  out += '"';
}

void write_tree(const JsonTree& tree, std::string& out) {
  const bool object = tree.kind == JsonPart::object;
  if (!object && tree.kind != JsonPart::list) {
    if (tree.kind == JsonPart::text) return append_json_string(tree.scalar, out);
    out += tree.scalar;
    return;
  }
  out += object ? '{' : '[';
  for (const JsonTree& item : tree.items) {
    if (&item != tree.items.data()) out += ',';
    if (object) {
      append_json_string(item.key, out);
      out += ':';
    }
    write_tree(item, out);
  }
  out += object ? '}' : ']';
}

}  // namespace

std::optional<JsonTree> JsonTree::parse(std::string_view json) {
  if (JsonTree plain; PlainTreeReader(json).read(plain)) return plain;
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
  std::string out;
  append_json_string(value, out);
  return out;
}

}  // namespace lockstep::hosted
