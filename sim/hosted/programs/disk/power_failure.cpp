// What a power failure does to a node's files.
#include <unistd.h>

#include <algorithm>

#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {
namespace {

using FileChange = FileTree::Change;

// Chooses what has reached the disk of a file's first `count` unsynced changes. Explicit changes of
// size have. Writes extend the file in their order, by whole pages or whole writes, and only after
// the pages are written. Any other sector may hold any of its versions.
class SurvivingWrites {
 public:
  SurvivingWrites(const std::vector<FileChange>& changes, std::size_t count, Random* torn)
      : size(changes.front().old_size), count_(count) {
    if (torn != nullptr) {
      whole_ = torn->below(count + 1);
      if (whole_ < count && !changes[whole_].resizes)
        cut_ =
            torn->between(changes[whole_].offset, changes[whole_].end - 1) / disk_page * disk_page;
      if (torn->chance({1, 2})) scatter_ = torn->next();
    }
    for (std::size_t index = 0; index < count; ++index) {
      const FileChange& change = changes[index];
      const off_t from = std::max(size, change.offset);
      const off_t to = index < whole_ ? change.end : index == whole_ ? cut_ : 0;
      if (change.resizes) {
        size = change.end;
      } else if (to > from) {
        for (off_t page = from / disk_page; page * disk_page < to; ++page) least_[page] = index + 1;
        size = to;
      }
    }
  }

  // How many of the changes the sector at this offset has seen.
  [[nodiscard]] std::size_t version_at(off_t offset) const {
    if (!scatter_) return whole_ + (offset < cut_ ? 1 : 0);
    const auto least = least_.find(offset / disk_page);
    const auto sector = static_cast<std::uint64_t>(offset / disk_sector);
    return std::max<std::size_t>(mix_seed(*scatter_, sector) % (count_ + 1),
                                 least == least_.end() ? 0 : least->second);
  }
  [[nodiscard]] bool is_cut_off(std::size_t index, off_t end) const {
    return index >= whole_ && end > size;
  }

  off_t size;

 private:
  std::size_t count_, whole_ = 0;
  off_t cut_ = 0;  // in the first write that is not whole
  std::optional<std::uint64_t> scatter_;
  std::map<off_t, std::size_t> least_;  // version, by page
};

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
  for (const NameChange& change : pending_)
    add_to_loss(losses[change.file], change.what, change.at);
  for (File& file : files_) {
    if (!file.changes.empty()) {
      const LostChanges loss = restore(file, upto, torn);
      if (!loss.what.empty()) add_to_loss(losses[file.id], loss.what, loss.since);
    }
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

// Nothing survives of the changes after the result.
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
LostChanges FileTree::restore(const File& file, Order upto, Random* torn) const {
  const FileContents contents = open(file);
  const std::vector<Change>& changes = file.changes;
  std::vector<std::string> written(changes.size());
  std::size_t count = 0;
  for (std::size_t index = changes.size(); index-- > 0;) {
    const Change& change = changes[index];
    if (change.order <= upto) ++count;
    if (torn != nullptr && !change.resizes)
      written[index] = contents.read(change.offset, change.end);
    if (change.resizes || change.end > change.old_size) contents.resize(change.old_size);
    for (const Extent& old : change.replaced) contents.write(old.offset, old.bytes);
  }

  const SurvivingWrites surviving(changes, count, torn);
  LostChanges loss;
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
      const bool arrived = index < surviving.version_at(from);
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
