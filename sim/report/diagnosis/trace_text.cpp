#include "sim/report/diagnosis/trace_text.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstddef>
#include <system_error>

#include "core/text/one_line.hpp"
#include "sim/check/operation_label.hpp"

namespace lockstep::sim::diagnosis {
namespace {

bool is_alphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

// The length of the name in "name=" or "name{", or 0.
std::size_t name_before(char separator, std::string_view text) {
  std::size_t length = 0;
  while (length < text.size() && (is_alphanumeric(text[length]) || text[length] == '_')) ++length;
  return length < text.size() && text[length] == separator ? length : 0;
}

// Python cuts a long value off with "...", which leaves its brackets and quotes open.
bool ends_with_cut_value(std::string_view text) {
  return text.substr(0, text.find_last_not_of("]}") + 1).ends_with("...");
}

}  // namespace

std::vector<std::string_view> split_items(std::string_view text) {
  std::vector<std::string_view> items;
  std::size_t begin = 0, depth = 0;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == ' ' && ((depth == 0 && quote == 0) || (ends_with_cut_value(text.substr(0, i)) &&
                                                    name_before('=', text.substr(i + 1)) > 0))) {
      if (i > begin) items.push_back(text.substr(begin, i - begin));
      begin = i + 1;
      depth = 0;
      quote = 0;
    } else if (quote != 0) {
      if (c == '\\') ++i;
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '(' || c == '[' || c == '{') {
      ++depth;
    } else if (depth > 0 && (c == ')' || c == ']' || c == '}')) {
      --depth;
    }
  }
  if (begin < text.size()) items.push_back(text.substr(begin));
  return items;
}

std::vector<std::string> split_words(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!is_alphanumeric(text[i])) continue;
    if (i == 0 || !is_alphanumeric(text[i - 1])) words.emplace_back();
    words.back() += static_cast<char>(std::tolower(static_cast<unsigned char>(text[i])));
  }
  return words;
}

std::string_view text_after(std::string_view text, std::string_view marker) {
  const std::size_t at = text.find(marker);
  return text.substr(at == std::string_view::npos ? text.size() : at + marker.size());
}

std::optional<std::uint64_t> leading_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
  return result.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::vector<TextField> split_fields(std::string_view text) {
  if (const std::size_t type = name_before('{', text); type > 0 && text.ends_with('}'))
    text = text.substr(type + 1, text.size() - type - 2);
  std::vector<TextField> fields;
  for (const std::string_view item : split_items(text)) {
    if (const std::size_t name = name_before('=', item); name > 0) {
      fields.push_back({item.substr(0, name), item.substr(name + 1)});
    } else if (fields.empty()) {
      fields.push_back({{}, item});
    } else {  // a value with spaces, such as "5 ms"
      fields.back().value = {fields.back().value.data(), item.data() + item.size()};
    }
  }
  return fields;
}

std::string_view field_value(std::string_view text, std::string_view name) {
  for (const TextField& field : split_fields(text)) {
    if (field.name == name) return field.value;
  }
  return {};
}

std::vector<FieldChange> changed_fields(std::string_view before, std::string_view after) {
  if (before == after) return {};
  std::vector<TextField> unmatched = split_fields(before);
  std::vector<FieldChange> changes;
  for (const TextField& field : split_fields(after)) {
    const auto old = std::find_if(unmatched.begin(), unmatched.end(),
                                  [&](const TextField& one) { return one.name == field.name; });
    const std::string_view value = old == unmatched.end() ? "" : old->value;
    if (old != unmatched.end()) unmatched.erase(old);
    if (value != field.value) changes.push_back({field.name, value, field.value});
  }
  for (const TextField& field : unmatched) changes.push_back({field.name, field.value, {}});
  return changes;
}

std::string with_short_request_ids(std::string_view text) {
  constexpr std::uint64_t base = scenario_request_base;
  constexpr std::uint64_t most_requests = 1'000'000;
  std::string result;
  while (!text.empty()) {
    const std::string_view part =
        text.substr(0, std::max<std::size_t>(1, text.find_first_not_of("0123456789")));
    const std::uint64_t id = leading_number(part).value_or(0);
    if (id > base && id - base < most_requests) {
      result.append("r").append(std::to_string(id - base));
    } else {
      result += part;
    }
    text.remove_prefix(part.size());
  }
  return result;
}

std::string without_identity(std::string_view request) {
  constexpr std::string_view no_identity = "client=0 serial=0";
  std::string result(request);
  const std::size_t at = result.rfind(no_identity);
  if (at == std::string::npos || at == 0) return result;
  const std::size_t space = result[at - 1] == ' ' ? 1 : 0;
  return result.erase(at - space, no_identity.size() + space);
}

std::size_t columns_of(std::string_view text) {
  const auto begins_character = [](char c) { return (static_cast<unsigned char>(c) >> 6) != 2; };
  return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

std::string fitted(std::string_view original, std::size_t width) {
  const std::string whole = text::one_line(with_short_request_ids(original));
  if (columns_of(whole) <= width) return whole;
  std::size_t bytes = width - 1;
  while (columns_of(text::beginning_of(whole, bytes + 1)) < width) ++bytes;
  return std::string(text::beginning_of(whole, bytes)) + "…";
}

std::optional<std::string> with_operation_number(std::string_view text, bool at_client) {
  if (!text.starts_with("requested #") && !text.starts_with("answer #")) return std::nullopt;
  const std::size_t mark = text.find('#');
  const auto id = leading_number(text.substr(mark + 1));
  if (!id || *id >= scenario_request_base) return std::nullopt;
  const std::string_view rest = text.substr(std::min(text.find(' ', mark), text.size()));
  return std::string(text.substr(0, mark))
      .append(at_client ? "#" + std::to_string(*id + 1) : "id=" + std::to_string(*id))
      .append(rest);
}

}  // namespace lockstep::sim::diagnosis
