// SurvivingGroups: the newest replica of each group in some data directories, for `recover`.
// Everything here throws Stop.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/groups/merged_store.hpp"
#include "core/groups/state.hpp"
#include "core/raft/recovery.hpp"

namespace lockstep::ctl {

// The latest configuration in the log, committed or not.
[[nodiscard]] raft::Configuration latest_configuration(const raft::Recovered& state);
[[nodiscard]] bool has_older_log(const raft::Recovered& a, const raft::Recovered& b);
[[nodiscard]] bool is_majority_of(const raft::Configuration& members,
                                  const std::set<raft::Member>& survivors);

class SurvivingGroups {
 public:
  // Applies every entry, committed or not, because any of them may have been acknowledged.
  explicit SurvivingGroups(const std::vector<std::string>& folders);

  // Whether each group that was found has a majority of its voters among the survivors.
  [[nodiscard]] bool have_majorities() const;
  [[nodiscard]] const groups::MergedStore& merged() const { return merged_; }
  void print() const;
  void read_keys(const std::function<void(std::vector<kv::Saved>&&)>& take);

 private:
  struct Group {
    groups::State state;
    std::string folder;
    raft::LogIndex last_index;
    bool has_majority = false;
  };

  std::map<groups::GroupId, Group> groups_;
  groups::MergedStore merged_;
};

}  // namespace lockstep::ctl
