// ChangeSummary: which keys changed shortly before a snapshot, and when each changed last.
//
// A replica that starts from a snapshot lacks the earlier changes. With a summary, a watch from
// before the snapshot can still continue if none of its own keys changed in between. The snapshot
// has the revision of every existing key anyway, so only the deletions are added to it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/kv/key_range.hpp"
#include "core/kv/saved.hpp"
#include "core/kv/stamps.hpp"

namespace lockstep::kv {

struct ChangeSummary {
  struct Entry {
    std::string key;
    Revision revision;
    bool is_deletion = false;
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  // The range has no change between the returned revision and the snapshot.
  [[nodiscard]] Revision unchanged_after(const KeyRange& range) const;

  Revision since;              // nothing is known up to here
  std::vector<Entry> entries;  // sorted by key
  friend bool operator==(const ChangeSummary&, const ChangeSummary&) = default;
};

// Summarises a restored snapshot in about `bytes` of memory. The oldest changes are left out first.
[[nodiscard]] ChangeSummary summary_of(const SavedDeletions& deletions, const Stamps& stamps,
                                       std::uint64_t bytes);

// The space for deletions in a snapshot, given raft::Config::snapshot_bytes.
[[nodiscard]] std::uint64_t bytes_for_deletions(std::uint64_t snapshot_bytes);
inline constexpr std::uint64_t deletion_overhead = 8;  // bytes, in addition to the key

// Returns null for any other part of a snapshot.
[[nodiscard]] const SavedDeletions* deletions_in(const std::vector<Saved>& part);

}  // namespace lockstep::kv
