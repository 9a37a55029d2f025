// The names under which this node offers and fetches files.
#pragma once

#include <string_view>

#include "core/flood/names.hpp"
#include "core/text/one_line.hpp"

namespace lockstep::node {

// As flood::refusal_of_name(), which has to accept U+0080 to U+009F because stored records may have
// them.
[[nodiscard]] inline std::string_view refusal_of_new_name(std::string_view name) {
  if (const auto why = flood::refusal_of_name(name); !why.empty()) return why;
  return text::one_line(name) == name ? "" : "a name has no control characters";
}

}  // namespace lockstep::node
