#include "node/services/files/partial_file.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "core/base/sha256.hpp"
#include "core/flood/names.hpp"
#include "node/services/files/hashing.hpp"

namespace lockstep::node {
namespace {

// A limit on the size of files can be lifted, but that of a file system cannot.
bool is_lack_of_room(int error) {
  rlimit limit{};
  if (error == EFBIG)
    return ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  return error == ENOSPC || error == EDQUOT;
}

// Both ways fail with EEXIST if the name is taken. Some file systems, such as NFS, lack the first.
bool move_without_replacing(const Descriptor& from, const std::string& old_name,
                            const Descriptor& to, const std::string& name) {
  if (::renameat2(from.fd(), old_name.c_str(), to.fd(), name.c_str(), RENAME_NOREPLACE) == 0)
    return true;
  if (errno != EINVAL && errno != ENOSYS) return false;
  return ::linkat(from.fd(), old_name.c_str(), to.fd(), name.c_str(), 0) == 0 &&
         ::unlinkat(from.fd(), old_name.c_str(), 0) == 0;
}

}  // namespace

PartialFile::PartialFile(const FileStore& store, std::string title, std::uint64_t size)
    : store_(store), title_(std::move(title)), size_(size) {}

std::string PartialFile::hashed_name() const { return ".part-." + sha256(title_).hex(); }

std::string PartialFile::plain_name() const {
  return flood::is_in_subfolder(title_) || is_copy_ ? hashed_name() : ".part-" + title_;
}

OpenFile PartialFile::file() const {
  const std::lock_guard lock(mutex_);
  return failure_.empty() && !is_suspect_ ? file_ : nullptr;
}

std::string PartialFile::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

bool PartialFile::fail(std::string why) {
  if (failure_.empty()) failure_ = std::move(why);
  return false;
}

bool PartialFile::fail_to(const char* what) {
  const std::string error = std::generic_category().message(errno);
  return fail(std::string("cannot ") + what + " " + store_.folder() + "/" + title_ + ": " + error +
              "; check the disk and the permissions of the shared directory, and fetch it again");
}

void PartialFile::take_up(const flood::Manifest* whole, const KeepGoing& keep_going) {
  const std::lock_guard lock(mutex_);
  folder_ = store_.root();
  for (const std::string& name : {hashed_name(), plain_name()}) {
    const OpenFile file = open_in(folder_, name, O_RDWR);
    struct stat about {};
    if (!file || ::fstat(file->fd(), &about) != 0) continue;
    name_ = name;
    file_ = file;
    stamp_ = FileStore::stamp_of(*file);
    if (about.st_nlink == 1 && stamp_.size == size_) return;
    remove();  // writing to it might change a file that has another name
    break;
  }
  const OpenFile named = whole == nullptr ? nullptr : store_.open(title_);
  if (!named) return;
  stamp_ = FileStore::stamp_of(*named);
  is_finished_ = stamp_.size == size_ && manifest_of(*named, size_, keep_going) == *whole;
  if (is_finished_) file_ = named;
}

// Sets errno if it returns false. No user chooses the hashed name, so a file of that name is left
// over from an earlier download.
bool PartialFile::make() {
  constexpr int flags = O_RDWR | O_CREAT | O_EXCL;
  folder_ = store_.root();
  if (!folder_) return false;
  if (::unlinkat(folder_->fd(), hashed_name().c_str(), 0) != 0 && errno != ENOENT) return false;
  name_ = plain_name();
  file_ = open_in(folder_, name_, flags);
  if (!file_ && errno == EEXIST) {
    name_ = hashed_name();
    file_ = open_in(folder_, name_, flags);
  }
  if (!file_) return false;
  if (::ftruncate(file_->fd(), static_cast<off_t>(size_)) != 0) {
    const int error = errno;
    remove();
    errno = error;
    return false;
  }
  stamp_ = FileStore::stamp_of(*file_);
  return true;
}

bool PartialFile::is_intact() {
  const FileStamp stamp = FileStore::stamp_of(*file_);
  is_suspect_ = is_suspect_ || stamp != stamp_;
  return stamp.size == size_ ||
         fail("another program changed the size of " + name_ + "; fetch the file again");
}

PartialFile::Written PartialFile::write(std::uint64_t offset, std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  if (is_finished_) return Written::done;
  if (!failure_.empty() || (file_ && !is_intact())) return Written::failed;
  const bool is_written = (file_ || make()) && write_at(*file_, offset, bytes);
  const bool lacks_room = !is_written && is_lack_of_room(errno);
  if (!is_written && !lacks_room) fail_to("write");
  if (file_) stamp_ = FileStore::stamp_of(*file_);
  if (is_written) return Written::done;
  return lacks_room ? Written::no_room : Written::failed;
}

// From the first of these files that has the right size. The content is checked at the end.
void PartialFile::copy(const std::vector<std::string>& names, const KeepGoing& keep_going) {
  const std::lock_guard lock(mutex_);
  is_copy_ = is_suspect_ = true;
  OpenFile from;
  for (const std::string& name : names) {
    if (!from || FileStore::stamp_of(*from).size != size_) from = store_.open(name);
  }
  if (!make()) return static_cast<void>(fail_to("create"));
  std::string piece;
  for (std::uint64_t at = 0; at < size_ && failure_.empty(); at += piece.size()) {
    piece.resize(std::min<std::uint64_t>(size_ - at, flood::chunk_size));
    if (keep_going && !keep_going()) {
      fail("the member stopped");
    } else if (!from || !read_at(*from, at, piece.data(), piece.size())) {
      fail("the local file with the same content has changed; fetch the file again");
    } else if (!write_at(*file_, at, piece)) {
      fail_to("write");
    }
  }
  if (::fdatasync(file_->fd()) != 0) fail_to("sync");
}

// Chunks are written meanwhile.
void PartialFile::sync() {
  std::unique_lock lock(mutex_);
  const OpenFile file = file_;
  lock.unlock();
  if (!file || ::fdatasync(file->fd()) == 0) return;
  const int error = errno;
  lock.lock();
  errno = error;
  fail_to("sync");
}

bool PartialFile::is_in(const OpenFile& folder) const {
  struct stat there {};
  return folder && ::fstatat(folder->fd(), name_.c_str(), &there, AT_SYMLINK_NOFOLLOW) == 0 &&
         FileStore::identity_of(*file_) == FileIdentity(there.st_dev, there.st_ino);
}

void PartialFile::check_place() {
  const std::lock_guard lock(mutex_);
  if (!file_ || is_finished_ || !is_intact()) return;
  const OpenFile root = store_.root();
  // Without a free descriptor, nothing can be said.
  if ((!root && (errno == EMFILE || errno == ENFILE)) || is_in(root)) return;
  fail(name_ + " or the shared directory was deleted or replaced; fetch the file again");
}

bool PartialFile::move_to_name() {
  const OpenFile folder = store_.folder_of(title_, true);
  if (folder &&
      move_without_replacing(*folder_, name_, *folder, std::string(flood::without_folders(title_))))
    return ::fsync(folder->fd()) == 0 || fail_to("sync the directory of");
  const int error = errno;
  if (const std::string other = store_.in_the_way_of(title_); !other.empty())
    return fail(other + " appeared in the shared directory during the download and was kept; " +
                "move it, and fetch the file again");
  errno = error;
  if (error != EXDEV) return fail_to("save");
  return fail("the file's directory must be on the same file system as the shared directory");
}

std::optional<FileStamp> PartialFile::finish(const flood::Manifest& manifest,
                                             const KeepGoing& keep_going) {
  check_place();
  const std::lock_guard lock(mutex_);
  if (is_finished_) return close();
  if (failure_.empty() && !file_ && !make()) fail_to("create");  // an empty file has no chunk
  if (failure_.empty() && is_suspect_) {
    const bool is_same = manifest_of(*file_, size_, keep_going) == manifest;
    if (keep_going && !keep_going() && !is_copy_) return std::nullopt;  // resumed at the next start
    if (!is_same) fail("another program changed the file's content; fetch the file again");
  }
  if (failure_.empty()) stamp_ = FileStore::stamp_of(*file_);
  is_finished_ = failure_.empty() && move_to_name();
  if (is_finished_) return close();
  remove();
  return std::nullopt;
}

// Here, because the last owner of this object may be a thread that must not wait for the disk.
FileStamp PartialFile::close() {
  file_ = folder_ = nullptr;
  return stamp_;
}

void PartialFile::remove() {
  if (file_ && is_in(folder_) &&
      (::unlinkat(folder_->fd(), name_.c_str(), 0) != 0 || ::fsync(folder_->fd()) != 0))
    fail_to("delete the partial file of");
  close();
}

void PartialFile::discard() {
  const std::lock_guard lock(mutex_);
  if (!is_finished_) remove();
  fail("the download was discarded");
}

}  // namespace lockstep::node
