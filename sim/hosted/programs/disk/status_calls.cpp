// System calls that describe files. Their results are the same in every run, whichever file system
// holds the scratch folder.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "sim/hosted/programs/disk/paths.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr unsigned disk_major = 259, disk_minor = 4000;  // a device that no host has
constexpr ino_t first_inode = 10;
constexpr std::uint64_t disk_pages = 16 << 20, free_disk_pages = 15 << 20;  // 64 and 60 GiB

// Whether the kernel makes up the file, and its inode, on demand.
bool is_synthetic(const struct stat& status) {
  static const std::array<dev_t, 2> devices = [] {
    struct stat proc {
    }, sys{};
    return std::array{stat("/proc", &proc) == 0 ? proc.st_dev : 0,
                      stat("/sys", &sys) == 0 ? sys.st_dev : 0};
  }();
  return status.st_dev == devices[0] || status.st_dev == devices[1];
}

timespec file_time(Duration since_1970) {
  return {since_1970.ns() / seconds(1).ns(), since_1970.ns() % seconds(1).ns()};
}

struct statx extended_status(const struct stat& status) {
  struct statx result {};
  result.stx_mask = STATX_BASIC_STATS;
  result.stx_blksize = static_cast<std::uint32_t>(status.st_blksize);
  result.stx_nlink = static_cast<std::uint32_t>(status.st_nlink);
  result.stx_uid = status.st_uid;
  result.stx_gid = status.st_gid;
  result.stx_mode = static_cast<std::uint16_t>(status.st_mode);
  result.stx_ino = status.st_ino;
  result.stx_size = static_cast<std::uint64_t>(status.st_size);
  result.stx_blocks = static_cast<std::uint64_t>(status.st_blocks);
  result.stx_mtime.tv_sec = status.st_mtim.tv_sec;
  result.stx_mtime.tv_nsec = static_cast<std::uint32_t>(status.st_mtim.tv_nsec);
  result.stx_atime = result.stx_ctime = result.stx_mtime;
  result.stx_rdev_major = major(status.st_rdev);
  result.stx_rdev_minor = minor(status.st_rdev);
  result.stx_dev_major = major(status.st_dev);
  result.stx_dev_minor = minor(status.st_dev);
  return result;
}

// What a thread's user namespace calls one of our ids.
unsigned seen_id(const std::string& id_map, unsigned ours) {
  unsigned long inside = 0, outside = 0, count = 0;
  const bool is_mapped = std::sscanf(id_map.c_str(), "%lu %lu %lu", &inside, &outside, &count) == 3;
  return is_mapped && count == 1 && outside == ours ? static_cast<unsigned>(inside) : ours;
}

}  // namespace

// As fstatat(), for the file that a call names. Returns 0 or -errno.
int FileCalls::examine(Call& call, Slot slot, int flags, struct stat& status) const {
  const int descriptor = slot.descriptor < 0 ? AT_FDCWD : call.int_argument(slot.descriptor);
  const bool may_be_empty = (flags & AT_EMPTY_PATH) != 0;
  std::string text;
  if (slot.path >= 0 && (!may_be_empty || call.argument(slot.path) != 0))
    text = call.text(call.argument(slot.path));
  if (text.empty()) {
    if (slot.path >= 0 && !may_be_empty) return -ENOENT;
    return stat(descriptor_link(call, descriptor).c_str(), &status) == 0 ? 0 : -EBADF;
  }
  const Path path = locate(call, slot, text);
  if (fstatat(AT_FDCWD, path.reach.c_str(), &status, flags & AT_SYMLINK_NOFOLLOW) != 0) {
    const int error = errno;
    const bool needs_descriptor = descriptor != AT_FDCWD && !text.starts_with('/');
    return needs_descriptor && call.file(descriptor) == nullptr ? -EBADF : -error;
  }
  if (S_ISLNK(status.st_mode) && !is_synthetic(status))
    status.st_size = std::ssize(to_seen_path(tree_.root(), link_target(path.reach)));
  return 0;
}

ino_t FileCalls::transient_inode(dev_t device, ino_t real) {
  const ino_t next = first_inode + transient_inodes_.size();
  return transient_inodes_.try_emplace({device, real}, next).first->second;
}

void FileCalls::disguise(const Call& call, struct stat& status) {
  const bool is_folder = S_ISDIR(status.st_mode);
  if (const File* const file = tree_.find(status)) {
    status.st_dev = makedev(disk_major, disk_minor + (file->in_memory ? 1 : 0));
    status.st_ino = first_inode + file->inode;
    if (!is_folder && file->references > 0) --status.st_nlink;  // its name in the attic
    status.st_mtim = file_time(file->modified);
    status.st_blksize = disk_page;
  } else if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) || status.st_nlink == 0 ||
             is_synthetic(status)) {
    status.st_ino = transient_inode(status.st_dev, status.st_ino);
    status.st_dev = makedev(disk_major, disk_minor + 2);
    status.st_mtim = file_time(disk_.settings.epoch);
    if (is_folder) status.st_nlink = 1;
  } else if (!S_ISREG(status.st_mode)) {
    // Other users of the host change its folders. Python needs the true times of regular files.
    status.st_mtim = file_time(disk_.settings.epoch);
    status.st_nlink = 1;
  }
  status.st_atim = status.st_ctim = status.st_mtim;
  if (is_folder) status.st_size = disk_page;
  status.st_blocks = (status.st_size + disk_page - 1) / disk_page * (disk_page / disk_sector);
  if (!seen_owner_) {
    seen_owner_.emplace(seen_id(call.thread().proc_file("uid_map"), geteuid()),
                        seen_id(call.thread().proc_file("gid_map"), getegid()));
  }
  if (status.st_uid == geteuid()) status.st_uid = seen_owner_->first;
  if (status.st_gid == getegid()) status.st_gid = seen_owner_->second;
}

bool FileCalls::status(Call& call, const Kind& kind) {
  const long number = call.number();
  const int flags = number == SYS_statx        ? call.int_argument(2)
                    : number == SYS_newfstatat ? call.int_argument(3)
                    : number == SYS_lstat      ? AT_SYMLINK_NOFOLLOW
                                               : 0;
  struct stat status {};
  if (const int error = examine(call, kind.first, flags, status); error != 0)
    return answer(call, error);
  disguise(call, status);
  if (number == SYS_statx) {
    const struct statx extended = extended_status(status);
    call.thread().write_bytes(call.argument(4), &extended, sizeof extended);
  } else {
    call.thread().write_bytes(call.argument(number == SYS_newfstatat ? 2 : 1), &status,
                              sizeof status);
  }
  return answer(call, 0);
}

// Every file system seems to be the node's disk, but those of the kernel keep their types.
bool FileCalls::space(Call& call, const Kind& kind) {
  struct stat status {};
  if (const int error = examine(call, kind.first, 0, status); error != 0)
    return answer(call, error);
  const File* const file = tree_.find(status);
  const bool in_memory = file != nullptr && file->in_memory;
  const std::string reach = kind.first.path < 0 ? descriptor_link(call, call.int_argument(0))
                                                : locate(call, kind.first).reach;
  struct statfs real {
  }, seen{};
  if (statfs(reach.c_str(), &real) != 0) return answer(call, -errno);
  seen.f_type = in_memory ? TMPFS_MAGIC : file != nullptr ? EXT4_SUPER_MAGIC : real.f_type;
  seen.f_bsize = seen.f_frsize = disk_page;
  seen.f_blocks = seen.f_files = disk_pages;
  seen.f_bfree = seen.f_bavail = disk_.full && !in_memory ? 0 : free_disk_pages;
  seen.f_ffree = free_disk_pages;
  seen.f_namelen = NAME_MAX;
  constexpr int flags_are_valid = 0x20;  // or the C library reads /proc/mounts
  seen.f_flags = flags_are_valid;
  call.thread().write_bytes(call.argument(1), &seen, sizeof seen);
  return answer(call, 0);
}

// Lists a folder in the order of its names.
bool FileCalls::list(Call& call, const Kind&) {
  const supervisor::OpenFile* const open = call.file(call.int_argument(0));
  if (open == nullptr || !S_ISDIR(open->status.st_mode) || is_synthetic(open->status)) return false;
  const off_t position = lseek(open->copy.get(), 0, SEEK_CUR);
  if (position < 0) return false;
  if (position >= std::ssize(listed_names_)) return answer(call, 0);
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(
      opendir(descriptor_link(call, call.int_argument(0)).c_str()), closedir);
  if (!folder) return answer(call, -errno);
  std::map<std::string, std::pair<ino_t, unsigned char>> entries;
  while (const dirent* entry = readdir(folder.get())) {
    if (entry->d_name > listed_names_[static_cast<std::size_t>(position)])
      entries[entry->d_name] = {entry->d_ino, entry->d_type};
  }

  const bool is_ours = tree_.find(open->status) != nullptr;
  std::string bytes;
  dirent64 record{};
  for (const auto& [name, entry] : entries) {
    const std::size_t size = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
    if (bytes.size() + size > static_cast<unsigned>(call.argument(2))) break;
    const auto [number, is_new] = listed_numbers_.try_emplace(name, std::ssize(listed_names_));
    if (is_new) listed_names_.push_back(name);
    const File* const file = is_ours ? tree_.find(entry.first) : nullptr;
    std::memset(&record, 0, sizeof record);
    record.d_ino = !is_ours ? entry.first : first_inode + (file == nullptr ? 0 : file->inode);
    record.d_off = number->second;
    record.d_reclen = static_cast<unsigned short>(size);
    record.d_type = entry.second;
    name.copy(record.d_name, sizeof record.d_name - 1);
    bytes.append(reinterpret_cast<const char*>(&record), size);
  }
  if (bytes.empty()) return answer(call, entries.empty() ? 0 : -EINVAL);
  call.thread().write_bytes(call.argument(1), bytes.data(), bytes.size());
  if (lseek(open->copy.get(), record.d_off, SEEK_SET) < 0) return answer(call, -errno);
  return answer(call, std::ssize(bytes));
}

bool FileCalls::set_times(Call& call, const Kind& kind) {
  const bool has_path = call.argument(1) != 0;
  struct stat status {};
  const int flags = has_path ? call.int_argument(3) : AT_EMPTY_PATH;
  File* const file = examine(call, kind.first, flags, status) == 0 ? tree_.find(status) : nullptr;
  if (file == nullptr) return has_path && translate(call, kind);
  const timespec time = call.argument(2) == 0
                            ? timespec{0, UTIME_NOW}
                            : call.thread().read<timespec>(call.argument(2) + sizeof(timespec));
  if (time.tv_nsec == UTIME_NOW) {
    file->modified = call.wall_clock();
  } else if (time.tv_nsec != UTIME_OMIT) {
    if (time.tv_nsec < 0 || time.tv_nsec >= seconds(1).ns()) return answer(call, -EINVAL);
    constexpr time_t latest = time_t{1} << 33;
    file->modified =
        seconds(std::clamp<time_t>(time.tv_sec, 0, latest)) + nanoseconds(time.tv_nsec);
  }
  return answer(call, 0);
}

bool FileCalls::read_link(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  const int room = call.int_argument(kind.first.path + 2);
  std::string real = link_target(path.reach);
  // A descriptor's link in /proc names the inode of a socket or a pipe.
  struct stat status {};
  const bool names_inode = (real.starts_with("socket:[") || real.starts_with("pipe:[")) &&
                           stat(path.reach.c_str(), &status) == 0 &&
                           real.ends_with("[" + std::to_string(status.st_ino) + "]");
  if (room <= 0 || (!path.changed && !names_inode && !is_within(real, tree_.root()))) return false;
  if (real.empty()) return answer(call, -errno);
  if (names_inode) {
    real.resize(real.find('[') + 1);
    real += std::to_string(transient_inode(status.st_dev, status.st_ino)) + "]";
  }
  const std::string seen =
      to_seen_path(tree_.root(), real).substr(0, static_cast<std::size_t>(room));
  call.thread().write_bytes(call.argument(kind.first.path + 1), seen.data(), seen.size());
  return answer(call, std::ssize(seen));
}

bool FileCalls::working_directory(Call& call, const Kind&) {
  const std::string real = link_target(descriptor_link(call, AT_FDCWD));
  if (!is_within(real, tree_.root())) return false;
  const std::string seen = to_seen_path(tree_.root(), real);
  if (seen.ends_with(" (deleted)")) return answer(call, -ENOENT);
  if (seen.size() >= call.argument(1)) return answer(call, -ERANGE);
  call.thread().write_bytes(call.argument(0), seen.c_str(), seen.size() + 1);
  return answer(call, std::ssize(seen) + 1);
}

}  // namespace lockstep::sim::programs

#endif
