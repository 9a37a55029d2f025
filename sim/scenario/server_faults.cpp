#include "sim/scenario/server_faults.hpp"

#include <charconv>

#include "sim/scenario/key.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view server_order_mark = "server:";

std::vector<std::string> read_fuzz_choices(Reader& fuzz, const char* name, key::About about) {
  const auto value = key::take(fuzz, name, "name or list of names", about);
  if (!value) return {};
  std::vector<std::string> texts;
  for (const Value& item : value->json().is_array() ? value->items() : std::vector{*value})
    texts.push_back(item.string());
  if (texts.empty()) value->fail("is empty; name at least one, or leave the key out to allow all");
  return texts;
}

std::optional<CountRange> read_count_range(Reader& fuzz, const char* name, const std::string& unit,
                                           std::uint32_t most, const char* description) {
  const auto value = key::take(fuzz, name, "range of numbers", {description, "as in `workload`"});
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
  return {.tasks = read_fuzz_choices(
              fuzz, "tasks", {"The tasks from which `run` chooses.", "all of `config.tasks`"}),
          .processes = read_fuzz_choices(
              fuzz, "processes",
              {"The values of `name` from which `kill_process` chooses.", "any process"}),
          .files = read_fuzz_choices(
              fuzz, "files",
              {"The values of `file` from which `flip`, `truncate` and `fail_write` choose.",
               "any file"}),
          .keys = read_count_range(
              fuzz, "keys", "", 1'000'000,
              "The range from which each seed takes its number of keys, such as `\"1..8\"`."),
          .clients = read_count_range(fuzz, "clients", "", 200,
                                      "The range from which each seed takes its number of clients. "
                                      "A run with another number of clients repeats `prepare`."),
          .rate = read_count_range(
              fuzz, "rate", " /s", 1'000'000,
              "The range from which each seed takes its rate, such as `\"10..100 /s\"`.")};
}

}  // namespace lockstep::sim
