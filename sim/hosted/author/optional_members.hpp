// Compile-time checks for the members of a state machine that Lockstep finds by name.
#pragma once

#include <concepts>
#include <cstdint>
#include <string_view>
#include <type_traits>

#include "sim/hosted/author/json.hpp"

namespace lockstep::author {

enum class Has : std::uint8_t { config, role, term, commit, released };

template <class T>
concept RoleType =
    DescribedEnum<T> || std::same_as<T, std::string_view> || std::same_as<T, const char*>;

// Whether LOCKSTEP_FIELDS lists the field with a type that Adapter::status() reads.
template <class M>
constexpr bool has_status_field(std::string_view wanted) {
  bool found = false;
  M::field_types([&]<class T>(std::string_view key, std::type_identity<T>) {
    if (key == wanted) found = key == "role" ? RoleType<T> : std::integral<T> || is_a<T, Strong>;
  });
  return found;
}

template <class M>
concept WithConfig = requires {
  typename M::Config;
};
template <class M>
concept WithRole = has_status_field<M>("role") || requires(const M& machine) {
  requires RoleType<std::decay_t<decltype(machine.role())>>;
};
template <class M>
concept WithReleased = requires(const M& machine) {
  machine.released();
};

template <class M, Has... listed>
constexpr void check_optional_members() {
  static_assert(((listed == Has::config) || ...) == WithConfig<M>,
                "list Has::config if, and only if, the state machine has a public type Config");
  static_assert(((listed == Has::role) || ...) == WithRole<M>,
                "list Has::role if, and only if, the state machine has a public `role() const` or "
                "a field `role`, whose type is a LOCKSTEP_ENUM or std::string_view");
  static_assert(((listed == Has::term) || ...) == has_status_field<M>("term"),
                "list Has::term if, and only if, LOCKSTEP_FIELDS has a number `term`");
  static_assert(((listed == Has::commit) || ...) == has_status_field<M>("commit"),
                "list Has::commit if, and only if, LOCKSTEP_FIELDS has a number `commit`");
  static_assert(((listed == Has::released) || ...) == WithReleased<M>,
                "list Has::released if, and only if, the state machine has a public `RecordSeq "
                "released() const`");
}

}  // namespace lockstep::author
