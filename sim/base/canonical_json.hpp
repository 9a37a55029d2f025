// Gives equal JSON values the same text, so that checks can compare them as strings.
#pragma once

#include <algorithm>
#include <string>

#include "sim/base/json_tree.hpp"

namespace lockstep::hosted {

// The order of an object's members has no meaning, and 1.0 is 1.
inline void make_canonical(JsonTree& tree) {
  if (tree.kind == JsonTree::Kind::number && tree.scalar.ends_with(".0"))
    tree.scalar.resize(tree.scalar.size() - 2);
  for (JsonTree& item : tree.items) make_canonical(item);
  if (tree.kind != JsonTree::Kind::object) return;
  std::sort(tree.items.begin(), tree.items.end(),
            [](const JsonTree& a, const JsonTree& b) { return a.key < b.key; });
}

[[nodiscard]] inline std::string canonical_json(JsonTree tree) {
  make_canonical(tree);
  return tree.dump();
}

}  // namespace lockstep::hosted
