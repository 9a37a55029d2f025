#include "sim/hosted/programs/disk/tree.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "sim/hosted/programs/disk/paths.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {

FileTree::FileTree(std::string folder, const DiskSettings& settings)
    : folder_(std::move(folder)),
      root_(folder_ + "/files"),
      strict_names_(settings.strict_names),
      wall_clock_(settings.epoch) {
  const std::string attic = folder_ + "/attic";
  for (const std::string& path : {folder_, attic, root_}) check_scratch(mkdir(path.c_str(), 0700));
  attic_ = supervisor::Descriptor(::open(attic.c_str(), O_PATH | O_CLOEXEC));
  check_scratch(attic_.get());
  files_.push_back({.id = root_id, .mode = S_IFDIR | 0700, .references = 1});
  add_initial(node_folder, S_IFDIR | 0700);  // databases refuse a folder that others can read
  for (const SharedFolder& shared : shared_folders) {
    add_initial(shared.path, S_IFDIR | 0755);
    find(shared.path)->in_memory = shared.in_memory;
  }
  for (const InitialFile& file : settings.files) {
    const mode_t mode = file.path.ends_with('/') ? S_IFDIR | 0700
                        : file.executable        ? S_IFREG | 0755
                                                 : S_IFREG | 0644;
    std::string path = tidy_path(node_folder + ("/" + file.path));
    if (path.ends_with('/')) path.pop_back();
    add_initial(path, mode, file.contents);
  }
  commit(order_);
}

FileTree::~FileTree() { remove_tree(folder_); }

void FileTree::add_initial(const std::string& path, mode_t mode, std::string_view contents) {
  if (path.empty() || (S_ISDIR(mode) && find(path) != nullptr)) return;
  add_initial(path.substr(0, path.rfind('/')), S_IFDIR | 0700);
  const std::string real = root_ + path;
  check_scratch(S_ISDIR(mode) ? mkdir(real.c_str(), 0700) : mknod(real.c_str(), mode, 0));
  check_scratch(chmod(real.c_str(), mode & ALLPERMS));
  created(path);
  if (!contents.empty()) open(*find(path)).write(0, contents);
}

FileTree::File* FileTree::find(const struct stat& status) {
  File* const file = status.st_dev == device_ ? find(status.st_ino) : nullptr;
  const bool is_reused = file != nullptr && file->references == 0 && status.st_nlink > 0;
  return is_reused ? nullptr : file;
}

FileTree::File* FileTree::find(ino_t real_inode) {
  const auto found = by_inode_.find(real_inode);
  return found == by_inode_.end() ? nullptr : &file_with(found->second);
}

FileTree::File* FileTree::find(const std::string& path) {
  if (path.empty()) return &file_with(root_id);
  const auto found = names_.find(entry_of(path));
  return found == names_.end() ? nullptr : &file_with(found->second);
}

FileTree::Entry FileTree::entry_of(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  const File* const folder = find(path.substr(0, slash));
  return {folder == nullptr ? 0 : folder->id, path.substr(slash + 1)};
}

std::string FileTree::path_of(const File& file) const {
  std::string path;
  // The last names of removed folders can form a cycle.
  for (const File* step = &file; step->id != root_id && path.size() < 4096;
       step = &files_[step->name.folder - 1])
    path.insert(0, "/" + step->name.name);
  return path;
}

std::string FileTree::label_of(const File& file) const { return label_of_path(path_of(file)); }

std::string FileTree::attic_path(const File& file) const {
  return folder_ + "/attic/" + std::to_string(file.id);
}

FileContents FileTree::open(const File& file) const {
  return {attic_.get(), std::to_string(file.id)};
}

void FileTree::created(const std::string& path) {
  const Entry entry = entry_of(path);
  check(entry.folder != 0, "a new file's folder is known");
  struct stat status {};
  check_scratch(lstat((root_ + path).c_str(), &status));
  File& file = files_.emplace_back(File{.id = files_.size() + 1,
                                        .mode = status.st_mode,
                                        .modified = wall_clock_,
                                        .in_memory = file_with(entry.folder).in_memory,
                                        .inode = ++last_inode_});
  device_ = status.st_dev;
  by_inode_[status.st_ino] = file.id;
  if (!S_ISDIR(file.mode)) check_scratch(link((root_ + path).c_str(), attic_path(file).c_str()));
  record({.what = "its creation", .file = file.id, .entries = {{entry, file.id}}});
  file.layout_changed = order_;
  file.stamped = wall_clock_;
}

void FileTree::linked(File& file, const std::string& path) {
  record({.what = "a link", .file = file.id, .entries = {{entry_of(path), file.id}}});
}

void FileTree::removed(const std::string& path) {
  if (File* const file = find(path)) {
    file->name = entry_of(path);
    record({.what = "its removal", .file = file->id, .entries = {{file->name, 0}}});
  }
}

void FileTree::renamed(const std::string& from, const std::string& to, bool exchanged) {
  File *const file = find(from), *const other = find(to);
  if (file == nullptr || file == other) return;  // two names of one file both stay
  compare_pages(*file);
  record({.what = "a rename",
          .file = file->id,
          .writes_data = other != nullptr && !exchanged && has_unallocated_data(*file),
          .entries = {{entry_of(from), exchanged ? other->id : 0}, {entry_of(to), file->id}}});
  if (exchanged) other->inode_changed = order_;
}

void FileTree::record(NameChange change) {
  change.order = ++order_;
  change.at = now_;
  for (const auto& [entry, id] : change.entries) {
    File& folder = file_with(entry.folder);
    folder.modified = wall_clock_;
    folder.inode_changed = folder.layout_changed = order_;
    if (id == 0) {
      names_.erase(entry);
    } else {
      names_[entry] = id;
      file_with(id).name = entry;
      ++file_with(id).references;
    }
  }
  file_with(change.file).inode_changed = order_;
  if (file_with(change.file).in_memory) return apply(change);
  pending_.push_back(std::move(change));
}

// The durable names take over the references of the change.
void FileTree::apply(const NameChange& change) {
  for (const auto& [entry, id] : change.entries) {
    const Id previous = std::exchange(durable_names_[entry], id);
    if (id == 0) durable_names_.erase(entry);
    if (previous != 0 && --file_with(previous).references == 0) release(file_with(previous));
  }
}

void FileTree::release(File& file) {
  if (!S_ISDIR(file.mode)) check_scratch(unlink(attic_path(file).c_str()));
  file.changes = std::vector<Change>();
  file.pages.reset();
  file.stale.clear();
}

void FileTree::write(File& file, const FileContents& contents, off_t offset,
                     std::string_view bytes) {
  const off_t end = offset + std::ssize(bytes), size = contents.size();
  file.modified = wall_clock_;
  if (file.in_memory) return contents.write(offset, bytes);
  compare_pages(file, contents, offset, end);
  Change change{++order_, now_, false, offset, end, size, {}};
  if (offset < size) change.replaced.push_back({offset, contents.read(offset, end)});
  change.fills_hole = file.holes.first_in(offset, end).has_value();
  file.holes.add(std::max(page_end(size), page_end(file.reserved)), page_start(offset));
  file.holes.remove(page_start(offset), page_end(end));
  // The time of a file changes only with the kernel's ticks, which are at most this far apart.
  if (wall_clock_ - file.stamped >= milliseconds(10)) {
    file.stamped = wall_clock_;
    file.inode_changed = order_;
  }
  file.changes.push_back(std::move(change));
  contents.write(offset, bytes);
  remember_pages(file, contents, offset, end);
}

void FileTree::resize(File& file, off_t size) {
  if (size == 0) note_emptying(file);
  const FileContents contents = open(file);
  const off_t old_size = contents.size();
  file.modified = wall_clock_;
  if (size <= old_size) file.reserved = 0;
  if (size == old_size) return;
  if (file.in_memory) return contents.resize(size);
  compare_pages(file, contents, size, old_size);
  file.changes.push_back({++order_, now_, true, 0, size, old_size, contents.pages(size, old_size)});
  file.inode_changed = file.layout_changed = order_;
  file.holes.remove(page_end(size), page_end(old_size));
  file.holes.add(std::max(page_end(old_size), page_end(file.reserved)), page_end(size));
  contents.resize(size);
  remember_pages(file, contents, size, old_size);
}

void FileTree::mapped(File& file) {
  if (file.pages || file.in_memory) return;
  file.pages.emplace();
  const FileContents contents = open(file);
  remember_pages(file, contents, 0, contents.size());
}

void FileTree::remember_pages(File& file, const FileContents& contents, off_t from, off_t to) {
  if (!file.pages || from >= to) return;
  from = from / disk_page * disk_page;
  to = (to + disk_page - 1) / disk_page * disk_page;
  file.pages->erase(file.pages->lower_bound(from), file.pages->lower_bound(to));
  for (Extent& page : contents.pages(from, to)) {
    page.bytes.resize(disk_page);
    file.pages->emplace(page.offset, std::move(page.bytes));
  }
}

// Records each page that has changed through a mapping as a write.
void FileTree::compare_pages(File& file, const FileContents& contents, off_t from, off_t to) {
  if (!file.pages || from >= to) return;
  std::map<off_t, std::string> before(file.pages->lower_bound(from / disk_page * disk_page),
                                      file.pages->lower_bound(to));
  remember_pages(file, contents, from, to);
  for (auto page = file.pages->lower_bound(from / disk_page * disk_page);
       page != file.pages->end() && page->first < to; ++page)
    before.try_emplace(page->first, disk_page, '\0');
  const off_t size = contents.size();
  for (auto& [offset, bytes] : before) {
    const auto page = file.pages->find(offset);
    if (offset >= size || (page != file.pages->end() && page->second == bytes)) continue;
    const off_t end = std::min(offset + disk_page, size);
    bytes.resize(static_cast<std::size_t>(end - offset));
    file.changes.push_back({++order_,
                            now_,
                            false,
                            offset,
                            end,
                            size,
                            {{offset, bytes}},
                            file.holes.first_in(offset, end).has_value()});
    file.holes.remove(offset, offset + disk_page);
  }
}

void FileTree::compare_pages(File& file) {
  if (!file.pages) return;
  const FileContents contents = open(file);
  compare_pages(file, contents, 0, contents.size());
}

}  // namespace lockstep::sim::programs
