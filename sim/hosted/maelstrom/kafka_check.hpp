// Checks the history of the workload `kafka`.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/hosted/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

// A poll may return nothing, for example after a stale read from seq-kv. A message counts as lost
// when this many final polls of one node have not returned it. The same holds for a commit.
inline constexpr int final_poll_attempts = 20;

// The commits to one log.
class CommittedOffsets {
 public:
  void add(const Rpc& commit, std::int64_t offset);

  // The lowest offset that the node may list in the end. A program may keep the highest or the
  // latest commit, and a node that has acknowledged no commit need not know of any.
  [[nodiscard]] std::int64_t lowest_at(std::uint32_t node) const;
  // The highest offset that clients had tried to commit by this time.
  [[nodiscard]] std::int64_t highest_by(Instant time) const;

 private:
  struct Commit {
    std::int64_t offset = 0;
    std::uint32_t node = 0;
    Rpc::Result result = Rpc::Result::unknown;
    Instant invoked, returned;
  };
  std::vector<Commit> commits_;
  std::map<std::uint32_t, Instant> latest_;  // by node: the start of its last acknowledged commit
};

// The offset of a key in a reply to `list_committed_offsets`; 0 if the reply omits the key.
[[nodiscard]] std::int64_t listed_offset(const Rpc& list, const std::string& key);

// REQUIRES: all successful replies are well-formed, and no message is sent twice to one key.
void check_logs(const History& history, Findings& findings);

}  // namespace lockstep::sim::maelstrom
