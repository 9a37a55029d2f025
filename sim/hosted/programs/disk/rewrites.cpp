// ext4 protects a file that is truncated to zero and written again: when the file is closed, its
// data is written, and is durable with the next commit of the journal (auto_da_alloc).
#include <fcntl.h>

#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {

// The kernel grants a read lease only if nobody can write to the file, through any descriptor or
// mapping. On a host that grants no leases, the file thus never seems closed.
bool FileTree::has_writer(const File& file) const {
  const supervisor::Descriptor reader(
      openat(attic_.get(), std::to_string(file.id).c_str(), O_RDONLY | O_CLOEXEC));
  return fcntl(reader.get(), F_SETLEASE, F_RDLCK) != 0;
}

void FileTree::note_emptying(const File& file) {
  if (!file.in_memory && !strict_names_) emptied_[file.id] = has_writer(file);
}

void FileTree::notice_closes(Instant now) {
  for (auto one = emptied_.begin(); one != emptied_.end();) {
    File& file = file_with(one->first);
    const bool is_written = !file.changes.empty() && !file.changes.back().resizes;
    one->second = one->second || is_written;
    if (file.references > 0 && (!one->second || has_writer(file))) {
      ++one;
      continue;
    }
    one = emptied_.erase(one);
    now_ = now;
    compare_pages(file);
    if (has_unallocated_data(file)) record({.file = file.id, .writes_data = true, .entries = {}});
  }
}

}  // namespace lockstep::sim::programs
