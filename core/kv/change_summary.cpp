#include "core/kv/change_summary.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace lockstep::kv {

Revision ChangeSummary::unchanged_after(const KeyRange& range) const {
  Revision latest = since;
  const auto is_before = [&](const Entry& entry) { return entry.key < range.from; };
  for (auto entry = std::partition_point(entries.begin(), entries.end(), is_before);
       entry != entries.end() && range.has(entry->key); ++entry)
    latest = std::max(latest, entry->revision);
  return latest;
}

ChangeSummary summary_of(const SavedDeletions& deletions, const Stamps& stamps,
                         std::uint64_t bytes) {
  using Entry = ChangeSummary::Entry;
  constexpr std::uint64_t entry_overhead = 64;
  ChangeSummary summary{deletions.since, {}};
  std::vector<Entry>& entries = summary.entries;
  for (auto& [key, revision] : stamps.newer_than(deletions.since))
    entries.push_back({std::move(key), revision, false});
  for (const auto& [key, revision] : deletions.keys) entries.push_back({key, revision, true});

  std::sort(entries.begin(), entries.end(),
            [](const Entry& a, const Entry& b) { return a.revision > b.revision; });
  std::uint64_t used = 0;
  for (const Entry& entry : entries) {
    used += entry_overhead + entry.key.size();
    if (used > bytes) summary.since = std::max(summary.since, entry.revision);
  }
  std::erase_if(entries, [&](const Entry& entry) { return entry.revision <= summary.since; });
  std::sort(entries.begin(), entries.end(), [](const Entry& a, const Entry& b) {
    return std::tie(a.key, a.is_deletion) < std::tie(b.key, b.is_deletion);
  });
  return summary;
}

std::uint64_t bytes_for_deletions(std::uint64_t snapshot_bytes) {
  constexpr std::uint64_t most = std::uint64_t{256} * 1024;
  return snapshot_bytes == 0 ? most : std::min(most, snapshot_bytes / 4);
}

const SavedDeletions* deletions_in(const std::vector<Saved>& part) {
  return part.size() == 1 ? std::get_if<SavedDeletions>(&part.front()) : nullptr;
}

}  // namespace lockstep::kv
