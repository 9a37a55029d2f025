// Finds values in the JSON of a payload without building a tree.
#pragma once

#include <string_view>
#include <vector>

namespace lockstep::byzantine {

// Whether it has only visible ASCII and no escapes. Each value then reads as JsonTree::dump() would
// write it.
[[nodiscard]] bool is_compact_json(std::string_view json);
// Whether it is a word of letters, digits and underscores.
[[nodiscard]] bool is_plain_key(std::string_view key);

// The values of all members with this key, at any depth, in the order in which they begin.
// REQUIRES: the two functions above accept the arguments.
[[nodiscard]] std::vector<std::string_view> members_named(std::string_view json,
                                                          std::string_view key);

}  // namespace lockstep::byzantine
