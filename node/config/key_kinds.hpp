// Kinds of keys: how each is read, within which limits, and shown. `at` finds the key's field in a
// Config, a changeable one or not.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "node/config/keys.hpp"
#include "node/config/parse.hpp"

namespace lockstep::node {

template <class At>
Key switch_key(std::string_view name, At at, std::string_view help) {
  return {name,
          "true or false",
          help,
          [at](Config& c, const Value& v, Errors& e) { take(v, parse_bool(v), at(c), e); },
          [at](const Config& c) { return std::string(at(c) ? "true" : "false"); },
          true};
}

template <class At>
Key whole_key(std::string_view name, std::uint64_t low, std::uint64_t high, At at,
              std::string_view help) {
  const auto set = [=](Config& c, const Value& v, Errors& e) {
    auto& field = at(c);
    std::uint64_t number = field;
    take(v, parse_whole(v, low, high), number, e);
    field = static_cast<std::remove_reference_t<decltype(field)>>(number);
  };
  return {name, fmt::format("{} to {}", low, high), help, set,
          [at](const Config& c) { return std::to_string(at(c)); }};
}

template <class At>
Key time_key(std::string_view name, At at, std::string_view help) {
  return {name, "a time", help,
          [at](Config& c, const Value& v, Errors& e) { take(v, parse_time(v), at(c), e); },
          [at](const Config& c) { return lockstep::to_text(at(c)); }};
}

template <class At>
Key text_key(std::string_view name, At at, std::string_view help) {
  return {name, "a text", help,
          [at](Config& c, const Value& v, Errors& e) { take(v, parse_text(v), at(c), e); },
          [at](const Config& c) { return at(c).empty() ? "none" : one_line(at(c)); }};
}

// Never shown, nor told in an error. Characters from `lowest` on.
template <class At>
Key secret_key(std::string_view name, char lowest, std::string_view expected, At at,
               std::string_view help) {
  const auto set = [=](Config& c, const Value& v, Errors& e) {
    const bool is_text = v.kind == Value::Kind::text || v.kind == Value::Kind::word;
    const std::string text(without_line_end(v.text));
    const bool good = std::all_of(text.begin(), text.end(),
                                  [&](char one) { return one >= lowest && one < 0x7F; });
    is_text&& good ? void(at(c) = text) : e.add(v, expected);
  };
  return {name, "a text", help, set,
          [at](const Config& c) { return std::string(at(c).empty() ? "none" : "(set)"); }};
}

// One of `words`: `get` says which one a Config has, `put` takes one.
inline Key word_key(std::string_view name, const std::vector<std::string>& words,
                    const std::function<std::string(const Config&)>& get,
                    const std::function<void(Config&, const std::string&)>& put,
                    std::string_view help) {
  const auto set = [=](Config& c, const Value& v, Errors& e) {
    std::string word = get(c);
    take(v, parse_choice(v, words), word, e);
    put(c, word);
  };
  return {name, fmt::format("{}", fmt::join(words, ", ")), help, set, get};
}

// One of some enumerators, by name.
template <class Enum, class At>
Key choice_key(std::string_view name, std::initializer_list<Enum> choices, At at,
               std::string_view help) {
  std::vector<std::string> words;
  for (const Enum one : choices) words.emplace_back(name_of(one));
  const auto put = [at, all = std::vector(choices)](Config& c, const std::string& word) {
    for (const Enum one : all) {
      if (word == name_of(one)) at(c) = one;
    }
  };
  return word_key(
      name, words, [at](const Config& c) { return std::string(name_of(at(c))); }, put, help);
}

// A part of the node that one of these enumerators turns on, and "off" off.
template <class Enum>
Key mode_key(std::string_view name, std::initializer_list<Enum> choices,
             std::optional<Enum> (*get)(const Config&), void (*put)(Config&, std::optional<Enum>),
             std::string_view help) {
  std::vector<std::string> words{"off"};
  for (const Enum one : choices) words.emplace_back(name_of(one));
  const auto shown = [get](const Config& c) {
    const std::optional<Enum> mode = get(c);
    return std::string(mode ? name_of(*mode) : "off");
  };
  const auto take_word = [put, all = std::vector(choices)](Config& c, const std::string& word) {
    put(c, std::nullopt);
    for (const Enum one : all) {
      if (word == name_of(one)) put(c, one);
    }
  };
  return word_key(name, words, shown, take_word, help);
}

}  // namespace lockstep::node
