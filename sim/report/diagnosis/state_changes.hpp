// How a node's state differs from its earlier state, or from the states of other nodes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/diagnosis/value_tree.hpp"

namespace lockstep::sim::diagnosis {

struct StateChange {
  std::string field;  // of the state; empty for the words before the first field, such as a role
  std::string text;   // "cell.promised=[1 3]→[0 0]" or "log+=[7]"; with `parts`, only the path
  std::vector<std::string> parts = {};  // several changes below that path, the shortest first
  bool falls = false;                   // a number has become smaller
  bool removes = false;                 // a collection has lost an item
};

// One entry for each field that differs, the shortest first.
[[nodiscard]] std::vector<StateChange> state_changes(std::string_view before,
                                                     std::string_view after);
// Earlier changes get the room first. Of the others, only the field may be named.
[[nodiscard]] std::string changes_text(const std::vector<StateChange>& changes, std::size_t width);

// `own` without the parts that are the same in `all`. Fields that `message` mentions are kept.
[[nodiscard]] ValueTree differing_parts(const ValueTree& own,
                                        const std::vector<const ValueTree*>& all,
                                        std::string_view message);

}  // namespace lockstep::sim::diagnosis
