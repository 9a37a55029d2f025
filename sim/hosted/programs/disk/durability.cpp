// What makes changes durable: syncs, commits of the journal, and the kernel's write-back.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {
namespace {

// The defaults of ext4's option `commit`, and of vm.dirty_expire_centisecs.
constexpr Duration commit_interval = seconds(5), dirty_expiry = seconds(30);

bool needs_commit(const FileTree::Change& write) {
  return write.fills_hole || write.end > write.old_size;
}

// Calls `use` with the start of each page of the write that lies in the range.
void for_pages_of(const FileTree::Change& write, off_t from, off_t to, const auto& use) {
  if (write.resizes) return;
  for (off_t page = page_start(std::max(write.offset, from)); page < std::min(write.end, to);
       page += disk_page)
    use(page);
}

// The order of the last change in the list that is at least this old, or 0.
FileTree::Order last_until(const auto& changes, Instant time) {
  const auto young = std::ranges::find_if(changes, [&](const auto& one) { return one.at > time; });
  return young == changes.begin() ? 0 : std::prev(young)->order;
}

}  // namespace

FileTree::Sync FileTree::everything() const {
  Sync sync{.parts = {}, .commits_all = true};
  for (const File& file : files_) sync.parts.push_back({file.id});
  return sync;
}

FileTree::Sync FileTree::begin_sync(Sync sync) {
  bool commits_all = sync.commits_all;
  for (Sync::Part& part : sync.parts) {
    File& file = file_with(part.file);
    compare_pages(file);
    sync.journal =
        std::max(sync.journal, sync.only_data ? file.layout_changed : file.inode_changed);
    part.from = page_start(part.from);
    for (const Change& change : file.changes) {
      part.size = change.resizes ? change.end : std::max(change.old_size, change.end);
      const off_t bytes = std::min(change.end, part.to) - std::max(change.offset, part.from);
      if (change.resizes || change.end <= part.from || page_start(change.offset) >= part.to)
        continue;
      sync.bytes += static_cast<std::uint64_t>(std::max<off_t>(bytes, 0));
      commits_all = commits_all || needs_commit(change);  // the blocks are allocated only now
    }
  }
  sync.data = order_;
  if (commits_all) sync.journal = order_;
  return sync;
}

void FileTree::end_sync(const Sync& sync) {
  for (const Sync::Part& part : sync.parts) {
    File& file = file_with(part.file);
    flush(file, part, sync);
    if (strict_names_ && S_ISDIR(file.mode)) commit_folder(file.id, sync.data);
  }
  if (!strict_names_) commit(sync.journal);
}

void FileTree::flush(File& file, const Sync::Part& part, const Sync& sync) {
  if (part.from == 0 && part.to == Sync::Part().to) return forget_changes(file, sync.data);
  file.committed = std::max(file.committed, sync.journal);
  Order durable = 0;
  bool is_all_durable = true;
  for (const Change& change : file.changes) {
    if (change.order > sync.data) break;
    for_pages_of(change, part.from, part.to, [&](off_t page) {
      Flushed& flushed = file.flushed[page];
      if (flushed.upto < sync.data) flushed = {sync.data, std::min(page + disk_page, part.size)};
    });
    if (!is_all_durable) continue;
    for_pages_of(change, 0, change.end, [&](off_t page) {
      const auto flushed = file.flushed.find(page);
      if (flushed == file.flushed.end() || flushed->second.upto < change.order)
        is_all_durable = false;
    });
    if (is_all_durable) durable = change.order;
  }
  forget_changes(file, durable);
}

void FileTree::fail_sync(const Sync& sync) {
  for (const Sync::Part& part : sync.parts) {
    File& file = file_with(part.file);
    ++file.failed_syncs;
    file.sync_failed = now_;
    if (file.changes.empty()) continue;
    // A power failure on a copy shows what the disk has.
    check_scratch(mknodat(attic_.get(), "copy", S_IFREG | 0600, 0));
    const FileContents copy(attic_.get(), "copy"), contents = open(file);
    check_scratch(unlinkat(attic_.get(), "copy", 0));
    copy.resize(contents.size());
    for (const Extent& page : contents.pages(0, contents.size()))
      copy.write(page.offset, page.bytes);
    restore(file, copy, order_, nullptr);
    std::map<off_t, std::string> stale;
    bool changes_size = false;
    for (const Change& change : file.changes) {
      changes_size = changes_size || change.resizes || change.end > change.old_size;
      for_pages_of(change, 0, contents.size(), [&](off_t page) {
        if (!stale.contains(page))
          (stale[page] = copy.read(page, page + disk_page)).resize(disk_page);
      });
    }
    forget_changes(file, order_);
    file.stale.merge(stale);
    if (changes_size && !strict_names_) commit(order_);
  }
}

// Like the kernel's flusher, this looks for old changes every few seconds.
void FileTree::write_back(Instant now) {
  const Instant tick(now.ns() / commit_interval.ns() * commit_interval.ns());
  if (std::exchange(written_back_, tick) < tick) {
    const Instant old_names = tick - (strict_names_ ? dirty_expiry : commit_interval);
    Order upto = last_until(pending_, old_names);
    for (File& file : files_) {
      compare_pages(file);
      upto = std::max(upto, last_until(file.changes, old_names));
      forget_changes(file, last_until(file.changes, tick - dirty_expiry));
    }
    commit(upto);
  }
  now_ = now;
}

void FileTree::forget_changes(File& file, Order upto) {
  const auto kept = std::ranges::upper_bound(file.changes, upto, {}, &Change::order);
  if (kept == file.changes.begin()) return;
  for (auto change = file.changes.begin(); change != kept && !file.stale.empty(); ++change) {
    if (change->resizes && change->end < change->old_size)
      file.stale.erase(file.stale.lower_bound(page_start(change->end)), file.stale.end());
    for_pages_of(*change, 0, change->end, [&](off_t page) { file.stale.erase(page); });
  }
  file.changes.erase(file.changes.begin(), kept);
  std::erase_if(file.flushed, [&](const auto& page) { return page.second.upto <= upto; });
}

bool FileTree::has_unallocated_data(const File& file) {
  return std::ranges::any_of(
      file.changes, [](const Change& change) { return !change.resizes && needs_commit(change); });
}

// Before ext4 commits a rename that replaces a file, it writes the new data, unless all of that
// data has its blocks already (auto_da_alloc). The same holds for the close of a rewritten file.
void FileTree::commit(Order upto) {
  committed_ = std::max(committed_, upto);
  for (const NameChange& change : pending_) {
    if (change.order > upto) break;
    if (change.writes_data && !strict_names_) forget_changes(file_with(change.file), change.order);
    apply(change);
  }
  std::erase_if(pending_, [&](const NameChange& change) { return change.order <= upto; });
}

// Commits the changes to one folder's names, and the earlier changes on which they build.
void FileTree::commit_folder(Id folder, Order upto) {
  std::set<Entry> needed;
  std::set<Order> chosen;
  for (auto change = pending_.rbegin(); change != pending_.rend(); ++change) {
    const auto counts = [&](const std::pair<Entry, Id>& entry) {
      return entry.first.folder == folder || needed.contains(entry.first);
    };
    if (change->order > upto ||
        std::none_of(change->entries.begin(), change->entries.end(), counts))
      continue;
    chosen.insert(change->order);
    for (const auto& entry : change->entries) needed.insert(entry.first);
  }
  for (const NameChange& change : pending_) {
    if (chosen.contains(change.order)) apply(change);
  }
  std::erase_if(pending_, [&](const NameChange& change) { return chosen.contains(change.order); });
}

}  // namespace lockstep::sim::programs
