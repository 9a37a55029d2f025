// What a power failure does to a node's files.
#include <unistd.h>

#include <algorithm>

#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {
namespace {

using FileChange = FileTree::Change;

// Chooses what has reached the disk of a file's unsynced changes. The size follows the committed
// changes: explicit ones, and writes in their order, by whole pages or whole writes. The data is
// that of the writes up to some point, or else each sector or page holds any of its versions.
class SurvivingWrites {
 public:
  SurvivingWrites(const FileTree::File& file, off_t first_size, FileTree::Order committed,
                  Random* torn)
      : size(first_size), file_(file), committed_(committed) {
    const std::vector<FileChange>& changes = file.changes;
    if (torn != nullptr) {
      whole_ = torn->below(changes.size() + 1);
      if (whole_ < changes.size() && !changes[whole_].resizes) {
        const FileChange& cut = changes[whole_];
        const off_t first = std::min(cut.offset, page_end(cut.old_size));
        cut_ = page_start(torn->between(first, cut.end - 1));
      }
      if (torn->chance({1, 2})) scatter_ = torn->next();
      has_gaps_ = scatter_ && torn->chance({1, 2});
    }
    for (std::size_t index = 0; index < changes.size(); ++index) {
      const FileChange& change = changes[index];
      if (change.order <= committed) follow_size(index, change);
      if (change.order > committed && change.resizes && change.end < change.old_size)
        shrinks_[index] =
            shrinks_.empty() ? change.end : std::min(change.end, shrinks_.rbegin()->second);
    }
  }

  // Whether the sector at this offset has seen the write with this index.
  [[nodiscard]] bool has_arrived(std::size_t index, off_t offset) const {
    const FileChange& change = file_.changes[index];
    if (is_flushed(change, offset)) return true;
    if (change.order > committed_) {  // it can reach only the blocks that the file has on the disk
      const auto shrink = shrinks_.lower_bound(index);
      if (change.fills_hole || (shrink != shrinks_.begin() && offset >= std::prev(shrink)->second))
        return false;
    }
    if (!scatter_) return index < whole_ + (offset < cut_ ? 1 : 0);
    const auto least = least_.find(page_start(offset));
    if (!has_gaps_ && least != least_.end() && index <= least->second) return true;
    const auto unit = static_cast<std::uint64_t>(offset / (has_gaps_ ? disk_page : disk_sector));
    return index < mix_seed(*scatter_, unit) % (file_.changes.size() + 1);
  }
  [[nodiscard]] bool is_cut_off(std::size_t index, off_t end) const {
    const FileChange& change = file_.changes[index];
    return (index >= whole_ || change.order > committed_) && end > size &&
           !is_flushed(change, end - 1);
  }

  off_t size;

 private:
  [[nodiscard]] bool is_flushed(const FileChange& change, off_t offset) const {
    const auto flushed = file_.flushed.find(page_start(offset));
    return flushed != file_.flushed.end() && flushed->second.upto >= change.order;
  }

  void follow_size(std::size_t index, const FileChange& change) {
    if (change.resizes) {
      size = change.end;
      return;
    }
    const off_t from = std::max(size, change.offset);
    const off_t to = index < whole_ ? change.end : index == whole_ ? cut_ : 0;
    for (off_t page = page_start(from); to > from && page < to; page += disk_page)
      least_[page] = index;
    size = std::max(size, to);
    // A write behind the end also lengthens the page that was the last one.
    for (auto page =
             file_.flushed.lower_bound(page_start(std::min(change.offset, change.old_size)));
         page != file_.flushed.end() && page->first < change.end; ++page) {
      if (page->second.upto >= change.order) size = std::max(size, page->second.end);
    }
  }

  const FileTree::File& file_;
  FileTree::Order committed_;
  std::size_t whole_ = 0;
  off_t cut_ = 0;  // in the first write that is not whole
  std::optional<std::uint64_t> scatter_;
  bool has_gaps_ = false;  // the size is on the disk before the data, so a page may hold zeros
  std::map<off_t, std::size_t> least_;  // by page: the last write that has extended the file there
  std::map<std::size_t, off_t> shrinks_;  // the least size so far, by uncommitted truncation
};

// Puts back the sectors that a failed sync has not written, unless a later write has brought them.
// Returns their bytes.
off_t restore_stale_pages(const FileTree::File& file, const FileContents& contents,
                          const SurvivingWrites& surviving) {
  std::map<off_t, std::size_t> first_writes;
  for (std::size_t index = 0; index < file.changes.size() && !file.stale.empty(); ++index) {
    const FileChange& change = file.changes[index];
    for (off_t page = page_start(change.offset); !change.resizes && page < change.end;
         page += disk_page)
      first_writes.emplace(page, index);
  }
  off_t bytes = 0;
  for (const auto& [page, on_disk] : file.stale) {
    const auto write = first_writes.find(page);
    for (off_t at = page; at < page + disk_page; at += disk_sector) {
      if (write != first_writes.end() && surviving.has_arrived(write->second, at)) continue;
      const std::string cached = contents.read(at, at + disk_sector);
      const std::string old = on_disk.substr(static_cast<std::size_t>(at - page), cached.size());
      if (old != cached) bytes += std::ssize(old);
      contents.write(at, old);
    }
  }
  return bytes;
}

void add_to_loss(LostChanges& loss, const std::string& what, Instant at) {
  loss.since = loss.what.empty() ? at : std::min(loss.since, at);
  if (loss.what.find(what) == std::string::npos)
    loss.what += (loss.what.empty() ? "" : ", ") + what;
}

std::string amount_text(off_t count, const char* noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

}  // namespace

std::vector<LostChanges> FileTree::power_failure(Random* torn) {
  for (File& file : files_) compare_pages(file);
  const Order upto = choose_commit(torn);
  commit(upto);
  std::map<Id, LostChanges> losses;
  for (const NameChange& change : pending_) {
    if (!change.entries.empty()) add_to_loss(losses[change.file], change.what, change.at);
  }
  for (File& file : files_) {
    if (!file.changes.empty() || !file.stale.empty()) {
      const LostChanges loss = restore(file, open(file), std::max(upto, file.committed), torn);
      if (!loss.what.empty()) add_to_loss(losses[file.id], loss.what, loss.since);
    }
    file.flushed.clear();
    file.stale.clear();
    file.failed_syncs = 0;
    file.changes = std::vector<Change>();
    file.pages.reset();
  }
  std::vector<LostChanges> all;
  for (const auto& [id, loss] : losses)
    all.push_back({label_of(file_with(id)), loss.what, loss.since});
  pending_.clear();
  emptied_.clear();
  committed_ = order_;
  rebuild();
  return all;
}

// No change of a name or a size survives after the result.
FileTree::Order FileTree::choose_commit(Random* torn) const {
  if (torn == nullptr) return committed_;
  if (torn->chance({1, 2})) return order_;
  std::vector<Order> choices{committed_};
  for (const NameChange& change : pending_) choices.push_back(change.order);
  for (const File& file : files_) {
    for (const Change& change : file.changes) {
      if (change.order > committed_) choices.push_back(change.order);
    }
  }
  return torn->pick(choices);
}

// Undoes all unsynced changes of the file, and then repeats the parts that survive.
LostChanges FileTree::restore(const File& file, const FileContents& contents, Order upto,
                              Random* torn) {
  const std::vector<Change>& changes = file.changes;
  std::vector<std::string> written(changes.size());
  std::size_t count = 0;
  for (std::size_t index = changes.size(); index-- > 0;) {
    const Change& change = changes[index];
    if (change.order <= upto) ++count;
    if ((torn != nullptr || !file.flushed.empty()) && !change.resizes)
      written[index] = contents.read(change.offset, change.end);
    if (change.resizes || change.end > change.old_size) contents.resize(change.old_size);
    for (const Extent& old : change.replaced) contents.write(old.offset, old.bytes);
  }

  const SurvivingWrites surviving(file, contents.size(), upto, torn);
  LostChanges loss;
  if (const off_t stale = restore_stale_pages(file, contents, surviving); stale > 0)
    add_to_loss(loss, amount_text(stale, "byte") + " that a failed sync had dropped",
                file.sync_failed);
  off_t writes = 0, bytes = 0;
  Instant since;
  for (std::size_t index = 0; index < changes.size(); ++index) {
    const Change& change = changes[index];
    if (change.resizes) {
      if (index < count) contents.resize(change.end);
      if (index >= count) add_to_loss(loss, "a change of its size", change.at);
      continue;
    }
    const off_t lost_before = bytes;
    for (off_t from = change.offset, to = 0; from < change.end; from = to) {
      to = std::min((from / disk_sector + 1) * disk_sector, change.end);
      const bool arrived = surviving.has_arrived(index, from);
      if (arrived) {
        contents.write(from, std::string_view(written[index])
                                 .substr(static_cast<std::size_t>(from - change.offset),
                                         static_cast<std::size_t>(to - from)));
      }
      if (!arrived || surviving.is_cut_off(index, to)) bytes += to - from;
    }
    if (bytes > lost_before && writes++ == 0) since = change.at;
  }
  contents.resize(surviving.size);
  if (writes > 0)
    add_to_loss(loss, amount_text(writes, "write") + ", " + amount_text(bytes, "byte"), since);
  return loss;
}

// Makes the real folders agree with the durable names, and releases the files that have none.
void FileTree::rebuild() {
  for (const auto& [entry, id] : names_) {
    File& file = file_with(id);
    struct stat status {};
    if (S_ISDIR(file.mode) && lstat((root_ + path_of(file)).c_str(), &status) == 0)
      file.mode = status.st_mode;
  }
  check_scratch(remove_tree(root_) ? 0 : -1);
  std::vector<Id> held;
  for (File& file : files_) {
    if (std::exchange(file.references, 0) > 0) held.push_back(file.id);
  }
  std::erase_if(by_inode_, [&](const auto& one) { return S_ISDIR(file_with(one.second).mode); });
  names_.clear();
  file_with(root_id).references = 1;
  build(file_with(root_id), root_);
  durable_names_ = names_;
  for (const Id id : held) {
    if (file_with(id).references == 0) release(file_with(id));
  }
}

void FileTree::build(File& folder, const std::string& path) {
  struct stat status {};
  check_scratch(mkdir(path.c_str(), 0700));
  check_scratch(stat(path.c_str(), &status));
  by_inode_[status.st_ino] = folder.id;
  for (auto name = durable_names_.lower_bound({folder.id, ""});
       name != durable_names_.end() && name->first.folder == folder.id && !folder.in_memory;
       ++name) {
    File& file = file_with(name->second);
    names_.insert(*name);
    file.name = name->first;
    ++file.references;
    const std::string inner = path + "/" + name->first.name;
    if (S_ISDIR(file.mode)) {
      build(file, inner);
    } else {
      check_scratch(link(attic_path(file).c_str(), inner.c_str()));
    }
  }
  check_scratch(chmod(path.c_str(), folder.mode & ALLPERMS));
}

}  // namespace lockstep::sim::programs
