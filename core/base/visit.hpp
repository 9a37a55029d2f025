// visit_inline(): std::visit for hot paths, for visitors that return nothing.
//
// For a variant with more than eleven alternatives, libstdc++ calls the visitor through a table of
// function pointers. That prevents inlining, and takes longer to compile.
#pragma once

#include <cstddef>
#include <utility>
#include <variant>

#include "core/base/check.hpp"

namespace lockstep {

namespace detail {
template <class Visitor, class V, std::size_t... Is>
[[gnu::always_inline]] inline void visit_one_of(Visitor& visitor, V& value,
                                                std::index_sequence<Is...>) {
  const std::size_t index = value.index();
  const bool visited = ((index == Is && (visitor(*std::get_if<Is>(&value)), true)) || ...);
  check(visited, "a variant holds a value");
}
}  // namespace detail

template <class Visitor, class V>
[[gnu::always_inline]] inline void visit_inline(Visitor&& visitor, V& value) {
  detail::visit_one_of(visitor, value, std::make_index_sequence<std::variant_size_v<V>>());
}

}  // namespace lockstep
