#include "sim/hosted/programs/clients/json_path.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace lockstep::sim::programs {
namespace {

std::optional<std::int64_t> index_in(std::string_view text) {
  std::int32_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

}  // namespace

// The text between two brackets.
std::optional<JsonPath::Selector> JsonPath::selector_of(std::string_view text) {
  if (text == "*") return Selector{Selector::Kind::wildcard};
  if (text.starts_with('\'') || text.starts_with('"')) {
    if (text.find(text[0], 1) != text.size() - 1 || text.find('\\') != std::string_view::npos)
      return std::nullopt;
    return Selector{.name = std::string(text.substr(1, text.size() - 2))};
  }
  if (text.find_first_of("?(,") != std::string_view::npos) return std::nullopt;
  if (text.find(':') == std::string_view::npos) return Selector{.name = std::string(text)};
  Selector slice{Selector::Kind::slice};
  for (std::optional<std::int64_t>* bound : {&slice.start, &slice.end, &slice.step}) {
    const std::string_view part = text.substr(0, text.find(':'));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    *bound = index_in(part);
    if (!part.empty() && !*bound) return std::nullopt;
  }
  return text.empty() && slice.step != 0 ? std::optional(slice) : std::nullopt;
}

std::optional<JsonPath> JsonPath::parse(std::string_view text) {
  JsonPath path;
  bool descends = false;
  for (text.remove_prefix(1); !text.empty();) {
    descends = descends || text.starts_with("..");
    std::size_t length = std::max<std::size_t>(std::min(text.find_first_of(".["), text.size()), 1);
    std::optional<Selector> selector;
    if (text.starts_with('[')) {
      const bool is_quoted = text.starts_with("['") || text.starts_with("[\"");
      const std::size_t end = text.find(']', is_quoted ? text.find(text[1], 2) : 0);
      if (end == std::string_view::npos) return std::nullopt;
      selector = selector_of(text.substr(1, end - 1));
      if (!selector) return std::nullopt;
      length = end + 1;
    } else if (!text.starts_with('.')) {
      selector = Selector{.name = std::string(text.substr(0, length))};
      if (selector->name == "*") selector->kind = Selector::Kind::wildcard;
    }
    const bool is_empty = text.starts_with("[]");
    text.remove_prefix(length);
    if (!selector || is_empty) continue;
    selector->descends = std::exchange(descends, false);
    path.selectors_.push_back(*std::move(selector));
  }
  return path;
}

std::vector<const Json*> JsonPath::slice_of(const Json& list, const Selector& slice) {
  const auto size = static_cast<std::int64_t>(list.size());
  const std::int64_t step = slice.step.value_or(1), low = step > 0 ? 0 : -1, high = size + low;
  const auto bounded = [&](const std::optional<std::int64_t>& index, std::int64_t otherwise) {
    return index ? std::clamp(*index < 0 ? size + *index : *index, low, high) : otherwise;
  };
  const std::int64_t end = bounded(slice.end, step > 0 ? high : low);
  std::vector<const Json*> items;
  for (auto at = bounded(slice.start, step > 0 ? low : high); step > 0 ? at < end : at > end;
       at += step)
    items.push_back(&list[static_cast<std::size_t>(at)]);
  return items;
}

std::optional<Json> JsonPath::find_member(const Json& json, std::size_t depth) const {
  const Selector& selector = selectors_[depth];
  std::vector<const Json*> level{&json};
  for (std::size_t next = 0; next < level.size(); ++next) {
    const Json& one = *level[next];
    if (one.is_object() && one.contains(selector.name))
      return find_in(one[selector.name], depth + 1);
    if (const auto index = index_in(selector.name); index && one.is_array()) {
      const auto at = static_cast<std::size_t>(*index < 0 ? std::ssize(one) + *index : *index);
      if (at < one.size()) return find_in(one[at], depth + 1);
    }
    if (!selector.descends || !one.is_structured()) continue;
    for (const Json& inner : one) level.push_back(&inner);
  }
  return std::nullopt;
}

std::optional<Json> JsonPath::find_in(const Json& json, std::size_t depth) const {
  if (depth == selectors_.size()) return std::optional<Json>(std::in_place, json);
  const Selector& selector = selectors_[depth];
  if (selector.kind == Selector::Kind::member) return find_member(json, depth);
  std::vector<const Json*> items;
  if (selector.kind == Selector::Kind::slice && json.is_array()) {
    items = slice_of(json, selector);
  } else if (selector.kind == Selector::Kind::wildcard && json.is_structured()) {
    for (const Json& item : json) items.push_back(&item);
  } else {
    return std::nullopt;
  }
  Json all = Json::array();
  for (const Json* item : items) {
    const auto one = find_in(*item, depth + 1);
    if (!one) return std::nullopt;
    all.push_back(*one);
  }
  return std::optional<Json>(std::in_place, std::move(all));
}

}  // namespace lockstep::sim::programs
