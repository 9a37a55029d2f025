// Macros that write the description of a struct or an enum (describe.hpp).
//
//   struct VoteRequest {
//     std::uint64_t term = 0;
//     NodeId candidate;
//     LOCKSTEP_FIELDS(VoteRequest, term, candidate);  // is called "vote_request"
//   };
//   LOCKSTEP_ENUM(Timer, election, heartbeat);  // defines enum class Timer
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>

namespace lockstep::detail {

// Converts "VoteRequest" to "vote_request", and "ACK" to "ack".
template <std::size_t N>
struct SnakeCase {
  constexpr SnakeCase(const char (&type)[N]) {
    const auto upper = [&](std::size_t i) { return type[i] >= 'A' && type[i] <= 'Z'; };
    for (std::size_t i = 0; i + 1 < N; ++i) {
      const bool begins_word = i > 0 && upper(i) && (!upper(i - 1) || type[i + 1] >= 'a');
      if (begins_word && type[i - 1] != '_') letters[size++] = '_';
      letters[size++] = upper(i) ? static_cast<char>(type[i] - 'A' + 'a') : type[i];
    }
  }
  [[nodiscard]] constexpr std::string_view view() const { return {letters.data(), size}; }

  std::array<char, 2 * N> letters{};
  std::size_t size = 0;
};

constexpr std::string_view field_name(std::string_view member) {
  return member.ends_with('_') ? member.substr(0, member.size() - 1) : member;
}

}  // namespace lockstep::detail

// Write this in a public part of the type. It adds `name`, `fields`, `field_types` and operator==.
// A field is named after its member, without a trailing underscore. The limit is 64 members.
#define LOCKSTEP_FIELDS(Type, ...)                                                   \
  static constexpr ::lockstep::detail::SnakeCase<sizeof(#Type)> name_letters{#Type}; \
  static constexpr std::string_view name = name_letters.view();                      \
  static constexpr void fields([[maybe_unused]] auto& lockstep_self,                 \
                               [[maybe_unused]] auto&& lockstep_visit) {             \
    LOCKSTEP_EACH(LOCKSTEP_VISIT_VALUE, __VA_ARGS__);                                \
  }                                                                                  \
  static constexpr void field_types([[maybe_unused]] auto&& lockstep_visit) {        \
    LOCKSTEP_EACH(LOCKSTEP_VISIT_TYPE, __VA_ARGS__);                                 \
  }                                                                                  \
  friend bool operator==(const Type&, const Type&) = default

// Write this outside of any class. The limit is 64 enumerators, which cannot be given values.
#define LOCKSTEP_ENUM(Type, ...)                                             \
  enum class Type : std::uint8_t;                                            \
  [[maybe_unused]] constexpr std::string_view name_of(Type lockstep_value) { \
    return std::array{LOCKSTEP_EACH(LOCKSTEP_QUOTE, __VA_ARGS__)}.at(        \
        static_cast<std::size_t>(lockstep_value));                           \
  }                                                                          \
  [[maybe_unused]] constexpr std::size_t enumerator_count(Type) {            \
    return std::array{LOCKSTEP_EACH(LOCKSTEP_QUOTE, __VA_ARGS__)}.size();    \
  }                                                                          \
  enum class Type : std::uint8_t { __VA_ARGS__ }

#define LOCKSTEP_VISIT_VALUE(member) \
  lockstep_visit(::lockstep::detail::field_name(#member), lockstep_self.member);
#define LOCKSTEP_VISIT_TYPE(member) \
  lockstep_visit(::lockstep::detail::field_name(#member), std::type_identity<decltype(member)>());
#define LOCKSTEP_QUOTE(word) std::string_view(#word),

// Applies a macro to each argument. A macro cannot call itself, so each step leaves a call behind
// that the next scan of the text expands.
#define LOCKSTEP_EACH(macro, ...) __VA_OPT__(LOCKSTEP_SCAN_64(LOCKSTEP_STEP(macro, __VA_ARGS__)))
#define LOCKSTEP_STEP(macro, first, ...) \
  macro(first) __VA_OPT__(LOCKSTEP_NEXT_STEP LOCKSTEP_CALL(macro, __VA_ARGS__))
#define LOCKSTEP_NEXT_STEP() LOCKSTEP_STEP
#define LOCKSTEP_CALL ()
#define LOCKSTEP_SCAN_64(...) \
  LOCKSTEP_SCAN_16(LOCKSTEP_SCAN_16(LOCKSTEP_SCAN_16(LOCKSTEP_SCAN_16(__VA_ARGS__))))
#define LOCKSTEP_SCAN_16(...) \
  LOCKSTEP_SCAN_4(LOCKSTEP_SCAN_4(LOCKSTEP_SCAN_4(LOCKSTEP_SCAN_4(__VA_ARGS__))))
#define LOCKSTEP_SCAN_4(...) LOCKSTEP_SCAN(LOCKSTEP_SCAN(LOCKSTEP_SCAN(__VA_ARGS__)))
#define LOCKSTEP_SCAN(...) __VA_ARGS__
