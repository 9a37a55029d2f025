// The stored form of records and commands. Use these functions instead of core/wire/codec.hpp.
//
// The `fields` of each type are its format at cluster feature level 4, which cannot change. Members
// that were added for level 5 are extension fields. They follow the whole record, and are omitted
// if all of them have their default values. Old data therefore keeps its exact bytes, and an old
// version rejects extended data instead of misreading it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/agenda/commands.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::agenda {

[[nodiscard]] std::string encoded(const Command& value);
[[nodiscard]] std::string encoded(const Entry& value);
[[nodiscard]] std::string encoded(const Feed& value);
[[nodiscard]] std::string encoded(const Person& value);
[[nodiscard]] std::string encoded(const Plan& value);
template <class Record>
[[nodiscard]] std::string encoded(const Record& value) {
  std::string bytes;
  wire::encode(value, bytes);
  return bytes;
}

// These reuse the memory of `value`. They return false if the bytes are not such a value.
[[nodiscard]] bool decode_record(std::string_view bytes, Command& value);
[[nodiscard]] bool decode_record(std::string_view bytes, Entry& value);
[[nodiscard]] bool decode_record(std::string_view bytes, Feed& value);
[[nodiscard]] bool decode_record(std::string_view bytes, Person& value);
template <class Record>
[[nodiscard]] bool decode_record(std::string_view bytes, Record& value) {
  return wire::decode_into(bytes, value);
}

template <class Record>
[[nodiscard]] std::optional<Record> decoded(std::string_view bytes) {
  std::optional<Record> value(std::in_place);
  if (!decode_record(bytes, *value)) value.reset();
  return value;
}

// Whether only an extended command can carry the wish.
[[nodiscard]] bool needs_extension(const Wish& wish);

}  // namespace lockstep::agenda
