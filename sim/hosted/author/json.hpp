// Converts an author's described types to and from the JSON of hosted payloads.
#pragma once

#include <array>
#include <cstring>
#include <limits>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "core/base/visit.hpp"
#include "core/quorum/signature.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::author {

using hosted::JsonTree;

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

template <class T>
concept Text = std::same_as<T, std::string> || std::same_as<T, Bytes>;
template <class T>
concept Time = std::same_as<T, Duration> || std::same_as<T, Instant>;
template <class T>
concept Hexadecimal = std::same_as<T, Hash> || std::same_as<T, quorum::Signature>;
// Hashed containers are excluded, because their order is not reproducible.
template <class T>
concept Container = !Text<T> && !Described<T> && !requires {
  typename T::hasher;
}
&&requires(T items) { items.begin(); };

// Calls visit(T{}) with T itself, or with each type of a variant and of the variants in it.
template <class T>
void for_each_type(const auto& visit) {
  if constexpr (Variant<T>) {
    [&]<class... Ts>(std::variant<Ts...>*) {
      (for_each_type<Ts>(visit), ...);
    }(static_cast<T*>(nullptr));
  } else {
    static_assert(Described<T>, "add LOCKSTEP_FIELDS to each type of the Alphabet or of a variant");
    visit(T{});
  }
}

template <class T>
[[nodiscard, gnu::always_inline]] inline bool has_type_named(std::string_view name) {
  if constexpr (Variant<T>) {
    return [name]<class... Ts>(std::variant<Ts...>*) {
      return (author::has_type_named<Ts>(name) || ...);
    }(static_cast<T*>(nullptr));
  } else {
    static_assert(Described<T>, "add LOCKSTEP_FIELDS to each type of the Alphabet or of a variant");
    return T::name == name;
  }
}

// Makes a struct or a variant hold the struct with this name, and calls `visit` with that struct.
// Returns false if there is none. REQUIRES: a value that is not a variant is new.
template <class T>
bool emplace_named(std::string_view name, T& value, const auto& visit) {
  if constexpr (Variant<T>) {
    return [&]<class... Ts>(std::variant<Ts...>& variant) {
      return ((author::has_type_named<Ts>(name) &&
               author::emplace_named(name, variant.template emplace<Ts>(), visit)) ||
              ...);
    }(value);
  } else {
    if (T::name != name) return false;
    visit(value);
    return true;
  }
}

// Calls `visit` with the struct that the value is or holds.
template <class T>
void with_struct(const T& value, const auto& visit) {
  if constexpr (Variant<T>) {
    visit_inline([&](const auto& held) { author::with_struct(held, visit); }, value);
  } else {
    static_assert(Described<T>, "add LOCKSTEP_FIELDS to each type of the Alphabet or of a variant");
    visit(value);
  }
}

// Gathers JSON in a buffer on the stack, so that a short value reaches the string in one piece.
class JsonWriter {
 public:
  explicit JsonWriter(std::string& out) : out_(out) {}
  JsonWriter(const JsonWriter&) = delete;
  JsonWriter& operator=(const JsonWriter&) = delete;

  template <class T>
  void write(const T& value);
  // Bytes that are not UTF-8 are written as a list of numbers.
  void string(std::string_view value);
  // Leaves out the zeros that pad a simulated signature.
  void hex(std::span<const std::uint8_t> bytes);
  // Appends the buffer to the string. Call this last.
  void flush();

 private:
  template <class T>
  [[gnu::noinline]] void list(const T& items) {
    put("[");
    for (const auto& item : items) {
      write(item);
      put(",");
    }
    close(']');
  }
  // Flattening turns the keys into constants.
  template <class T>
  [[gnu::noinline, gnu::flatten]] void object(const T& value) {
    put("{");
    T::fields(value, [this](std::string_view key, const auto& field) { this->member(key, field); });
    close('}');
  }
  void member(std::string_view key, const auto& field) {
    put("\"", key, "\":");
    write(field);
    put(",");
  }

  [[gnu::always_inline]] void put(std::string_view a, std::string_view b = "",
                                  std::string_view c = "") {
    const std::size_t size = a.size() + b.size() + c.size();
    if (used_ + size > buffer_.size()) return put_slowly(a, b, c);
    char* const place = buffer_.data() + std::exchange(used_, used_ + size);
    std::memcpy(place, a.data(), a.size());
    std::memcpy(place + a.size(), b.data(), b.size());
    std::memcpy(place + a.size() + b.size(), c.data(), c.size());
  }
  [[gnu::cold]] void put_slowly(std::string_view a, std::string_view b, std::string_view c);
  void close(char bracket);  // replaces the comma after the last item
  void number(std::uint64_t value);
  void number(std::int64_t value);
  void ratio(Ratio value);

  std::string& out_;
  std::size_t used_ = 0;
  std::array<char, 512> buffer_;
};

template <class T>
void JsonWriter::write(const T& value) {
  if constexpr (std::same_as<T, bool>) {
    value ? put("true") : put("false");
  } else if constexpr (std::signed_integral<T>) {
    number(std::int64_t{value});
  } else if constexpr (std::unsigned_integral<T>) {
    number(std::uint64_t{value});
  } else if constexpr (is_a<T, Strong>) {
    write(value.value());
  } else if constexpr (Time<T>) {
    write(value.ns());
  } else if constexpr (DescribedEnum<T>) {
    string(name_of(value));
  } else if constexpr (std::same_as<T, std::string>) {
    string(value);
  } else if constexpr (Hexadecimal<T>) {
    hex(value.bytes);
  } else if constexpr (std::same_as<T, Bytes>) {
    string(value.view());
  } else if constexpr (std::same_as<T, Ratio>) {
    ratio(value);
  } else if constexpr (is_a<T, std::optional>) {
    static_assert(!is_a<typename T::value_type, std::optional>,
                  "put the inner optional in a struct");
    value ? write(*value) : put("null");
  } else if constexpr (is_a<T, std::pair>) {
    put("[");
    write(value.first);
    put(",");
    write(value.second);
    put("]");
  } else if constexpr (Container<T>) {
    list(value);
  } else if constexpr (Variant<T>) {
    put("{");
    author::with_struct(value, [this](const auto& held) { this->member(held.name, held); });
    close('}');
  } else if constexpr (Described<T>) {
    object(value);
  } else {
    static_assert(Described<T>,
                  "this type cannot be a field: a struct needs LOCKSTEP_FIELDS and an enum "
                  "LOCKSTEP_ENUM; floating point, pointers and hashed containers are not allowed");
  }
}

// These append to `out`, as JsonWriter does.
template <class T>
void write_json(const T& value, std::string& out) {
  JsonWriter writer(out);
  writer.write(value);
  writer.flush();
}
void write_text(std::string_view value, std::string& out);
void write_hex(std::span<const std::uint8_t> bytes, std::string& out);
// Both add a comma where one is needed.
void begin_item(std::string& out);
void begin_member(std::string_view key, std::string& out);

// Whether a character is printable ASCII that stands for itself in a JSON string.
[[nodiscard]] inline bool is_plain_character(char c) {
  static constexpr auto table = [] {
    std::array<bool, 256> plain{};
    for (std::size_t i = ' '; i <= '~'; ++i) plain[i] = i != '"' && i != '\\';
    return plain;
  }();
  return table[static_cast<unsigned char>(c)];
}

template <class T>
[[nodiscard]] std::string json_of(const T& value) {
  std::string json;
  author::write_json(value, json);
  return json;
}

// Pads with zeros. Returns false if the digits are not hexadecimal or do not fit.
[[nodiscard]] bool decode_hex(std::string_view digits, std::span<std::uint8_t> bytes);

// A JSON value does not fit its type. All functions below throw this.
struct Mismatch : std::runtime_error {
  Mismatch(const JsonTree& found, std::string_view expected);
};

[[nodiscard]] JsonTree parse_json(std::string_view json);
[[nodiscard]] bool read_bool(const JsonTree& json);
[[nodiscard]] std::int64_t read_signed(const JsonTree& json, std::int64_t most);
[[nodiscard]] std::uint64_t read_unsigned(const JsonTree& json, std::uint64_t most);
[[nodiscard]] std::string read_text(const JsonTree& json);
void read_hex(const JsonTree& json, std::span<std::uint8_t> bytes);
// These also read a scenario's notation: "n3", "100 ms", "5 %".
[[nodiscard]] NodeId read_node(const JsonTree& json);
[[nodiscard]] Duration read_duration(const JsonTree& json);
[[nodiscard]] Ratio read_ratio(const JsonTree& json);
[[nodiscard]] std::size_t read_choice(const JsonTree& json, const std::vector<std::string>& names);
[[nodiscard]] const std::vector<JsonTree>& read_list(const JsonTree& json,
                                                     std::optional<std::size_t> size = {});
[[nodiscard]] const std::vector<JsonTree>& read_object(const JsonTree& json);

template <DescribedEnum T>
[[nodiscard]] const std::vector<std::string>& enumerators() {
  static const auto all = [] {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < enumerator_count(T{}); ++i)
      names.emplace_back(name_of(static_cast<T>(i)));
    return names;
  }();
  return all;
}

// A field that is missing keeps its value.
template <class T>
void read_json(const JsonTree& json, T& value);

// Reads the struct with this name into a struct or a variant.
template <class T>
void read_named(std::string_view name, const JsonTree& json, T& value) {
  bool known = false;
  for_each_type<T>([&](auto one) {
    if (known || one.name != name) return;
    author::read_json(json, one);
    value = std::move(one);
    known = true;
  });
  if (!known) throw Mismatch(json, "a type of the protocol instead of '" + std::string(name) + "'");
}

// Adds an item to a container of variable size, after `read(item)` has filled the item.
template <Container T>
void add_item(T& items, const auto& read) {
  auto item = [] {
    if constexpr (requires { typename T::mapped_type; }) {
      return std::pair<typename T::key_type, typename T::mapped_type>();
    } else {
      return typename T::value_type();
    }
  }();
  read(item);
  if constexpr (is_a<T, FlatMap>) {
    items.insert(item.first, std::move(item.second));
  } else {
    items.insert(items.end(), std::move(item));
  }
}

template <Container T>
void read_container(const JsonTree& json, T& value) {
  if constexpr (requires { std::tuple_size<T>::value; }) {
    const auto& items = read_list(json, value.size());
    for (std::size_t i = 0; i < items.size(); ++i) author::read_json(items[i], value[i]);
  } else {
    value.clear();
    for (const JsonTree& item : read_list(json))
      author::add_item(value, [&](auto& read) { author::read_json(item, read); });
  }
}

template <class T>
void read_json(const JsonTree& json, T& value) {
  if constexpr (std::same_as<T, bool>) {
    value = read_bool(json);
  } else if constexpr (std::signed_integral<T>) {
    value = static_cast<T>(read_signed(json, std::numeric_limits<T>::max()));
  } else if constexpr (std::unsigned_integral<T>) {
    value = static_cast<T>(read_unsigned(json, std::numeric_limits<T>::max()));
  } else if constexpr (std::same_as<T, NodeId>) {
    value = read_node(json);
  } else if constexpr (is_a<T, Strong>) {
    typename T::rep number{};
    author::read_json(json, number);
    value = T(number);
  } else if constexpr (Time<T>) {
    value = T(read_duration(json).ns());
  } else if constexpr (DescribedEnum<T>) {
    value = static_cast<T>(read_choice(json, enumerators<T>()));
  } else if constexpr (Hexadecimal<T>) {
    // Records that earlier versions wrote have a list of numbers.
    const JsonTree* listed = json.find("bytes");
    listed != nullptr ? author::read_json(*listed, value.bytes) : read_hex(json, value.bytes);
  } else if constexpr (Text<T>) {
    value = read_text(json);
  } else if constexpr (std::same_as<T, Ratio>) {
    value = read_ratio(json);
  } else if constexpr (is_a<T, std::optional>) {
    value.reset();
    if (json.kind != JsonTree::Kind::null) author::read_json(json, value.emplace());
  } else if constexpr (is_a<T, std::pair>) {
    author::read_json(read_list(json, 2)[0], value.first);
    author::read_json(json.items[1], value.second);
  } else if constexpr (Container<T>) {
    author::read_container(json, value);
  } else if constexpr (Variant<T>) {
    if (read_object(json).size() != 1) throw Mismatch(json, "an object with a type as its one key");
    author::read_named(json.items[0].key, json.items[0], value);
  } else if constexpr (Described<T>) {
    for (const JsonTree& member : read_object(json)) {
      bool known = false;
      T::fields(value, [&](std::string_view key, auto& field) {
        if (key != member.key) return;
        author::read_json(member, field);
        known = true;
      });
      if (!known) throw Mismatch(json, "an object without the key '" + member.key + "'");
    }
  }
}

}  // namespace lockstep::author
