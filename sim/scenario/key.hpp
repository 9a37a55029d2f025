// Declares scenario keys. One call reads a key and gives its type, bounds and description:
//
//   key::read(config, "misses", key::Integer{1, 1000}, directory.misses, "Unanswered pings …");
//
// The default is the value that the field has before the call. key_catalog.hpp collects the
// declarations by reading small scenarios, and the schema, the manual's tables and `lockstep help`
// are made of that catalog. Rules over several keys remain ordinary code between the calls.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "sim/scenario/reader.hpp"

namespace lockstep::sim::key {

struct About {
  // Markdown. The targets of links are relative to docs/.
  const char* description;
  // The default in words, if it is not simply the field's value.
  const char* usual = nullptr;
  // JSON. The catalog reads it in order to find the keys inside this one.
  const char* example = nullptr;
  bool lockstepd_ignores = false, generic_nodes_ignore = false;

  // NOLINTNEXTLINE(google-explicit-constructor): most keys need only a description.
  constexpr About(const char* text, const char* by_default = nullptr, const char* json = nullptr)
      : description(text), usual(by_default), example(json) {}
};

inline constexpr const char* required = "required";

// For a key that has no effect when `lockstepd` runs the scenario. Such a run reports the key.
constexpr About not_in_lockstepd(About about) {
  about.lockstepd_ignores = true;
  return about;
}

// The same for a key that has no effect on generic nodes either.
constexpr About simulated(About about) {
  about.generic_nodes_ignore = true;
  return not_in_lockstepd(about);
}

struct Form {
  // A type of the schema or one of its definitions, unless `is_structured`.
  std::string_view type;
  std::uint64_t least = 0, most = 0;     // of an integer
  const char* most_in_words = nullptr;   // if `most` depends on other keys
  std::span<const char* const> words{};  // of a choice
  bool is_structured = false;            // `type` is prose, and the schema has the structure
  std::span<const std::string> names{};  // of a choice, in place of `words`
};

// Each type has `form()`, `read(Value)`, and `show(default)`, which returns JSON.

template <class T>
struct Plain {
  std::string_view name;
  T (Value::*getter)() const;
  Json (*show)(const T&);
  using Read = T;
  [[nodiscard]] Form form() const { return {name}; }
  [[nodiscard]] T read(const Value& value) const { return (value.*getter)(); }
};

template <class T>
Json show_as_it_is(const T& value) {
  return value;
}
Json show_duration(const Duration& duration);
Json show_range(const DurationRange& range);
Json show_ratio(const Ratio& ratio);
Json show_rate(const Ratio& rate);
Json show_size(const std::uint64_t& bytes);
Json show_bandwidth(const std::uint64_t& bits_per_second);
Json show_latency(const Latency& latency);

inline constexpr Plain<bool> boolean{"boolean", &Value::boolean, show_as_it_is};
inline constexpr Plain<std::string> string{"string", &Value::string, show_as_it_is};
inline constexpr Plain<Duration> duration{"duration", &Value::duration, show_duration};
inline constexpr Plain<Duration> positive_duration{"positive duration", &Value::positive_duration,
                                                   show_duration};
inline constexpr Plain<DurationRange> range{"range", &Value::range, show_range};
inline constexpr Plain<Ratio> ratio{"ratio", &Value::ratio, show_ratio};
inline constexpr Plain<Ratio> rate{"rate", &Value::rate, show_rate};
inline constexpr Plain<std::uint64_t> size{"size", &Value::size, show_size};
inline constexpr Plain<std::uint64_t> bandwidth{"bandwidth", &Value::bandwidth, show_bandwidth};
inline constexpr Plain<Latency> latency{"latency", &Value::latency, show_latency};

struct Integer {
  std::uint64_t least, most;
  const char* most_in_words = nullptr;
  using Read = std::uint64_t;
  [[nodiscard]] Form form() const { return {"integer", least, most, most_in_words}; }
  [[nodiscard]] Read read(const Value& value) const { return value.integer(least, most); }
  static Json show(Read number) { return number; }
};

[[nodiscard]] std::size_t read_choice(const Value& value, std::span<const char* const> words);

// The field gets the place of the word, so it may be an enumeration or a bool.
template <std::size_t count>
struct Choice {
  std::array<const char*, count> words;
  using Read = std::size_t;
  [[nodiscard]] Form form() const { return {.type = "choice", .words = words}; }
  [[nodiscard]] Read read(const Value& value) const { return read_choice(value, words); }
  [[nodiscard]] Json show(Read place) const { return words.at(place); }
};
template <class... Words>
constexpr Choice<sizeof...(Words)> choice(Words... words) {
  return {{words...}};
}

// A choice among the names in a table. The field gets the name.
struct OneOf {
  const std::vector<std::string>* names;
  using Read = std::string;
  [[nodiscard]] Form form() const { return {.type = "choice", .names = *names}; }
  [[nodiscard]] Read read(const Value& value) const { return (*names)[value.choice(*names)]; }
  static Json show(const Read& name) { return name; }
};

// The choice among the enumerators of a LOCKSTEP_ENUM.
template <class Enum>
constexpr auto enumerators() {
  Choice<enumerator_count(Enum{})> all{};
  // The names are string literals, so they end with a null character.
  for (std::size_t i = 0; i < all.words.size(); ++i)
    all.words[i] = name_of(static_cast<Enum>(i)).data();
  return all;
}

template <class Type>
concept Typed = requires {
  typename Type::Read;
};

// Null unless this thread is making the catalog.
struct Recording;
extern constinit thread_local Recording* recording;
// `usual` is null if the key has no default.
[[gnu::cold]] void record(const Reader& reader, std::string_view name, const Form& form,
                          const Json& usual, const About& about);
[[gnu::cold]] void record_structured(const Reader& reader, std::string_view name, const char* type,
                                     const About& about);

template <class Field>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;

template <class Type, class Field>
[[gnu::cold, gnu::noinline]] void record_field(const Reader& reader, std::string_view name,
                                               Type type, const Field& field, About about) {
  Json usual;
  if constexpr (!is_optional<Field>) usual = type.show(static_cast<typename Type::Read>(field));
  record(reader, name, type.form(), usual, about);
}

// Sets the field if the key is present, and returns the key's value for further checks.
template <class Type, class Field>
[[gnu::always_inline]] inline std::optional<Value> read(Reader& reader, std::string_view name,
                                                        Type type, Field& field, About about) {
  if (recording != nullptr) record_field(reader, name, type, field, about);
  std::optional<Value> value = reader.take(name);
  if (!value) return value;
  if constexpr (is_optional<Field>) {
    field = static_cast<typename Field::value_type>(type.read(*value));
  } else {
    field = static_cast<Field>(type.read(*value));
  }
  return value;
}

// Describes a field that other code reads. `field` has the default.
template <class Type, class Field>
void describe(const Reader& reader, std::string_view name, Type type, const Field& field,
              About about) {
  if (recording != nullptr) record_field(reader, name, type, field, about);
}

// The functions below have no field, so they declare a default only in words. Their `type` may be
// one of the above. For a list, an object or another value with a reader of its own, it says in
// words what the value is.

// Declares a key that other code takes. The name may be a path, as in "changes[].from".
template <class Type>
[[gnu::always_inline]] inline void declare(const Reader& reader, std::string_view name, Type type,
                                           About about) {
  if (recording == nullptr) return;
  if constexpr (Typed<Type>) {
    record_field(reader, name, type, std::optional<typename Type::Read>(), about);
  } else {
    record_structured(reader, name, type, About(about));
  }
}

// For a key that must be refused or compared with others before its value is read.
template <class Type>
[[gnu::always_inline]] inline std::optional<Value> take(Reader& reader, std::string_view name,
                                                        Type type, About about) {
  declare(reader, name, type, about);
  return reader.take(name);
}

// `about.usual` may say when the key is required.
template <class Type>
[[gnu::always_inline]] inline Value need(Reader& reader, std::string_view name, Type type,
                                         About about) {
  if (about.usual == nullptr) about.usual = required;
  declare(reader, name, type, about);
  return reader.need(name);
}

// Reads a required key.
template <Typed Type>
[[gnu::always_inline]] inline typename Type::Read get(Reader& reader, std::string_view name,
                                                      Type type, About about) {
  return type.read(need(reader, name, type, about));
}

// An absent object reads as an empty one.
[[gnu::always_inline]] inline Reader object(Reader& reader, std::string_view name, About about) {
  declare(reader, name, "object", about);
  return reader.object(name);
}

// Declares a list or an object whose default is `usual`.
template <class Default>
void declare_default(const Reader& reader, std::string_view name, const char* type,
                     const Default& usual, About about) {
  if (recording != nullptr)
    record(reader, name, {.type = type, .is_structured = true}, Json(usual), about);
}

[[gnu::cold]] void record_free_name(const Reader& reader, const char* placeholder);

// Says that the user chooses this object's name. Paths then have the placeholder, in capitals.
inline void has_free_name(const Reader& reader, const char* placeholder) {
  if (recording != nullptr) record_free_name(reader, placeholder);
}

// For a key that is read only if present, so that errors do not suggest it.
[[nodiscard]] inline bool is_wanted(const Reader& reader, std::string_view name) {
  return recording != nullptr || reader.has(name);
}

// Says that this protocol refuses a key which a shared reader declares.
void withdraw(const Reader& reader, std::string_view name);

}  // namespace lockstep::sim::key
