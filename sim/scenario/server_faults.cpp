#include "sim/scenario/server_faults.hpp"

#include <charconv>

#include "sim/scenario/reader.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view server_order_mark = "server:";

std::vector<std::string> read_fuzz_choices(Reader& fuzz, const char* key) {
  const auto value = fuzz.take(key);
  if (!value) return {};
  std::vector<std::string> texts;
  for (const Value& item : value->json().is_array() ? value->items() : std::vector{*value})
    texts.push_back(item.string());
  if (texts.empty()) value->fail("is empty; name at least one, or leave the key out to allow all");
  return texts;
}

std::optional<CountRange> read_count_range(Reader& fuzz, const char* key, const std::string& unit,
                                           std::uint32_t most) {
  const auto value = fuzz.take(key);
  if (!value) return std::nullopt;
  const std::string text = value->json().is_string() ? value->string() : "";
  std::string_view rest = text;
  const auto take_number = [&](std::uint32_t& number) {
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), number);
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    return error == std::errc();
  };
  CountRange range;
  bool is_valid = take_number(range.low) && rest.starts_with("..");
  if (is_valid) rest.remove_prefix(2);
  is_valid = is_valid && take_number(range.high) && rest == unit;
  if (!is_valid || range.low < 1 || range.low > range.high || range.high > most) {
    value->fail("expected a range of whole numbers from 1 to " + std::to_string(most) +
                ", such as \"2..8" + unit + "\"");
  }
  return range;
}

}  // namespace

std::string ServerOrder::arguments() const { return std::string(server_order_mark) + option; }

std::optional<ServerOrder> ServerOrder::of_verb(std::string_view verb) {
  const std::size_t space = verb.find(' ');
  if (space == std::string_view::npos || !verb.substr(space + 1).starts_with(server_order_mark))
    return std::nullopt;
  return ServerOrder{std::string(verb.substr(0, space)),
                     std::string(verb.substr(space + 1 + server_order_mark.size()))};
}

ServerFuzzing read_server_fuzzing(Reader& fuzz) {
  return {.tasks = read_fuzz_choices(fuzz, "tasks"),
          .processes = read_fuzz_choices(fuzz, "processes"),
          .files = read_fuzz_choices(fuzz, "files"),
          .keys = read_count_range(fuzz, "keys", "", 1'000'000),
          .clients = read_count_range(fuzz, "clients", "", 200),
          .rate = read_count_range(fuzz, "rate", " /s", 1'000'000)};
}

}  // namespace lockstep::sim
