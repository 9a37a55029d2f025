// What a program has observed about its own checks: their changes to nodes, and the notices that
// they read in vain.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::child {

// The member `guard` of the command `open`, after a comma, or nothing.
[[nodiscard]] std::string guard_member(const hosted::SessionOptions& options);

class CheckObservations {
 public:
  // Each answer to `finish` or `fork` replaces the earlier ones.
  void read(const hosted::JsonTree& answer);

  [[nodiscard]] const std::vector<hosted::NodeChange>& changes() const { return changes_; }
  void add_remarks(sim::Remarks& remarks) const;

 private:
  std::vector<hosted::NodeChange> changes_;
  std::vector<std::pair<std::string, std::string>> missing_notices_;  // type and check
};

}  // namespace lockstep::child
