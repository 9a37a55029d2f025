#include "node/services/files/file_store.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>

#include "core/flood/names.hpp"
#include "net/storage/log_store.hpp"

namespace lockstep::node {

OpenFile open_in(const OpenFile& folder, const std::string& part, int flags) {
  if (!folder) return nullptr;
  // Without waiting for the writer of a pipe.
  const int fd =
      ::openat(folder->fd(), part.c_str(), flags | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK, 0644);
  if (fd < 0) return nullptr;
  auto file = std::make_shared<const Descriptor>(fd);
  struct stat about {};
  return ::fstat(fd, &about) == 0 && S_ISREG(about.st_mode) ? file : nullptr;
}

bool read_at(const Descriptor& file, std::uint64_t offset, char* into, std::size_t size) {
  while (size > 0) {
    const ssize_t got = ::pread(file.fd(), into, size, static_cast<off_t>(offset));
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    into += got;
    offset += static_cast<std::uint64_t>(got);
    size -= static_cast<std::size_t>(got);
  }
  return true;
}

std::optional<FileStamp> read_cached(const Descriptor& file, std::uint64_t offset, char* into,
                                     std::size_t size) {
  constexpr unsigned wanted = STATX_SIZE | STATX_MTIME | STATX_INO;
  iovec piece{};
  piece.iov_base = into;
  piece.iov_len = size;
  struct statx about {};
  if (::preadv2(file.fd(), &piece, 1, static_cast<off_t>(offset), RWF_NOWAIT) !=
          static_cast<ssize_t>(size) ||
      ::statx(file.fd(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, wanted, &about) != 0)
    return std::nullopt;
  return FileStamp{about.stx_size,
                   about.stx_mtime.tv_sec * std::int64_t{1'000'000'000} + about.stx_mtime.tv_nsec,
                   about.stx_ino};
}

bool write_at(const Descriptor& file, std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t put = ::pwrite(file.fd(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    offset += static_cast<std::uint64_t>(put);
    bytes.remove_prefix(static_cast<std::size_t>(put));
  }
  return true;
}

FileStore::FileStore(std::string folder, const std::string& closed) : folder_(std::move(folder)) {
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (!root())
    throw net::StorageFailed("cannot open " + folder_ + ": " +
                             std::generic_category().message(errno) +
                             "; look at the disk and at files.shared");
  struct stat about {};
  if (::stat(closed.c_str(), &about) == 0) closed_ = {about.st_dev, about.st_ino};
}

OpenFile FileStore::root() const {
  const int fd = ::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return fd < 0 ? nullptr : std::make_shared<const Descriptor>(fd);
}

std::optional<FileIdentity> FileStore::identity() const {
  struct stat about {};
  if (::stat(folder_.c_str(), &about) != 0 || !S_ISDIR(about.st_mode)) return std::nullopt;
  return FileIdentity(about.st_dev, about.st_ino);
}

FileIdentity FileStore::identity_of(const Descriptor& file) {
  struct stat about {};
  return ::fstat(file.fd(), &about) == 0 ? FileIdentity(about.st_dev, about.st_ino)
                                         : FileIdentity();
}

OpenFile FileStore::enter(const Descriptor& folder, const std::string& part) const {
  const int fd =
      ::openat(folder.fd(), part.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (fd < 0) return nullptr;
  auto below = std::make_shared<const Descriptor>(fd);
  struct stat about {};
  if (::fstat(fd, &about) != 0) return nullptr;
  return about.st_dev == closed_.first && about.st_ino == closed_.second ? nullptr : below;
}

OpenFile FileStore::folder_of(const std::string& name, bool making) const {
  if (!flood::refusal_of_name(name).empty()) return nullptr;
  OpenFile folder = root();
  for (const auto& part : std::filesystem::path(name).parent_path()) {
    if (!folder) break;
    const bool is_made = making && ::mkdirat(folder->fd(), part.c_str(), 0755) == 0;
    if (is_made && ::fsync(folder->fd()) != 0) return nullptr;
    folder = enter(*folder, part);
  }
  return folder;
}

// No deeper than a name is long. False: it cannot be read.
bool FileStore::list(const Descriptor& folder, const std::string& prefix,
                     std::vector<std::string>& names) const {
  const int fd = ::openat(folder.fd(), ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* const dir = fd < 0 ? nullptr : ::fdopendir(fd);
  if (dir == nullptr) return false;
  while (const dirent* entry = ::readdir(dir)) {
    if (entry->d_name[0] == '.') continue;
    const std::string name = prefix + entry->d_name;
    const OpenFile below =
        flood::refusal_of_name(name).empty() ? enter(folder, entry->d_name) : nullptr;
    if (!below || !list(*below, name + "/", names)) names.push_back(name);
  }
  ::closedir(dir);
  return true;
}

std::vector<std::string> FileStore::names() const {
  std::vector<std::string> names;
  const OpenFile folder = root();
  if (folder && list(*folder, "", names)) std::sort(names.begin(), names.end());
  return names;
}

std::string FileStore::in_the_way_of(const std::string& name) const {
  if (!flood::refusal_of_name(name).empty()) return name;
  OpenFile folder = root();
  if (!folder) return {};
  std::filesystem::path way;
  for (const auto& part : std::filesystem::path(name)) {
    struct stat about {};
    if (::fstatat(folder->fd(), part.c_str(), &about, AT_SYMLINK_NOFOLLOW) != 0) return {};
    way /= part;
    folder = enter(*folder, part);
    if (!folder) break;
  }
  return way;
}

OpenFile FileStore::open(const std::string& name) const {
  return open_in(folder_of(name), std::string(flood::without_folders(name)), O_RDONLY);
}

FileStamp FileStore::stamp_of(const Descriptor& file) {
  struct stat about {};
  if (::fstat(file.fd(), &about) != 0) return {};
  return {static_cast<std::uint64_t>(about.st_size),
          about.st_mtim.tv_sec * std::int64_t{1'000'000'000} + about.st_mtim.tv_nsec, about.st_ino};
}

std::optional<FileStamp> FileStore::stamp_at(const std::string& name) const {
  const OpenFile file = open(name);
  return file ? std::optional(stamp_of(*file)) : std::nullopt;
}

}  // namespace lockstep::node
