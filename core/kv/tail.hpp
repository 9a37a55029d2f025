// Tail: the keys of a range that have changed since it began to move, in the order of their latest
// change. It grows with the keys, not with how often they are written.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/ids.hpp"

namespace lockstep::kv {

class Tail {
 public:
  using Change = std::pair<Revision, std::string>;

  // REQUIRES: no later change of that key was noted.
  void note(const std::string& key, Revision at) {
    Revision& latest = latest_[key];
    changes_.erase({std::exchange(latest, at), key});
    changes_.emplace(at, key);
  }
  [[nodiscard]] bool contains(const std::string& key) const { return latest_.contains(key); }
  [[nodiscard]] const std::set<Change>& changes() const { return changes_; }

  friend bool operator==(const Tail&, const Tail&) = default;

 private:
  friend CheckpointAccess;

  std::map<std::string, Revision> latest_;
  std::set<Change> changes_;
};

}  // namespace lockstep::kv
