#include "sim/base/payload.hpp"

#include "core/text/one_line.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::hosted {

namespace {

using text::JsonPart;

void show(text::Line& line, const JsonTree& tree) {
  const auto put = [&](std::string_view word) { line.put(text::Line::Word{word}); };
  const bool object = tree.kind == JsonPart::object;
  if (tree.kind == JsonPart::text && tree.key == "base64") {
    const std::size_t digits = tree.scalar.find_last_not_of('=') + 1;
    return put("<" + std::to_string(digits * 3 / 4) + " bytes>");
  }
  if (tree.kind == JsonPart::text) return line.put(tree.scalar);
  if (tree.kind == JsonPart::null) return put("none");
  if (!object && tree.kind != JsonPart::list) return put(tree.scalar);
  const std::size_t size = tree.items.size();
  const std::size_t shown = size > text::Line::longest_list ? text::Line::shown_items : size;
  put(object ? "{" : "[");
  for (std::size_t i = 0; i < shown; ++i) {
    if (i > 0) put(" ");
    if (object) put(text::one_line(tree.items[i].key) + "=");
    show(line, tree.items[i]);
  }
  if (shown < size) put(" ... " + std::to_string(size) + " items");
  put(object ? "}" : "]");
}

}  // namespace

void say(text::Line& line, const Payload& payload) {
  line.put(text::Line::Word{text::one_line(payload.type)});
  if (payload.body == "{}") return;
  if (const auto body = JsonTree::parse(payload.body)) return show(line, *body);
  line.put(payload.body);
}

Payload request_of(std::string_view verb) {
  const std::size_t space = verb.find(' ');
  if (space == std::string_view::npos) return {std::string(verb)};
  return {std::string(verb.substr(0, space)), std::string(verb.substr(space + 1))};
}

}  // namespace lockstep::hosted
