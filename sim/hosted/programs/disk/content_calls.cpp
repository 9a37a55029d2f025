// System calls that change a file's contents or make them durable. No sync reaches the host.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <sstream>

#include "sim/hosted/programs/disk/paths.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr off_t largest_file = off_t{1} << 44;     // as in ext4
constexpr std::size_t largest_write = 0x7ffff000;  // as in the kernel
constexpr std::size_t largest_copy = 16 << 20;     // callers expect a part

bool is_writable(int flags) { return (flags & O_ACCMODE) != O_RDONLY; }

int flags_of(supervisor::Call& call, int descriptor) {
  return fcntl(call.file(descriptor)->copy.get(), F_GETFL);
}

std::optional<off_t> offset_at(const supervisor::Call& call, supervisor::Address place) {
  return place == 0 ? std::nullopt : std::optional(call.thread().read<off_t>(place));
}

}  // namespace

// Null unless the descriptor is one of the node's regular files. Reports a file of the host.
FileCalls::File* FileCalls::file_to_change(Call& call, int descriptor) {
  const supervisor::OpenFile* const open = call.file(descriptor);
  if (open == nullptr || !S_ISREG(open->status.st_mode)) return nullptr;
  if (File* const file = tree_.find(open->status); file != nullptr && file->references > 0)
    return file;
  if (!is_writable(flags_of(call, descriptor)) ||
      !written_on_host_.emplace(open->status.st_dev, open->status.st_ino).second)
    return nullptr;
  const std::string path = link_target(descriptor_link(call, descriptor));
  if (path.starts_with('/') && !path.ends_with(" (deleted)") && !is_within(path, "/proc") &&
      !is_within(path, "/sys"))
    report_change(call, {path});
  return nullptr;
}

bool FileCalls::write(Call& call, const Kind&) {
  File* const file = file_to_change(call, call.int_argument(0));
  if (file == nullptr) return false;
  const long number = call.number();
  std::vector<iovec> parts{{reinterpret_cast<void*>(call.argument(1)), call.argument(2)}};
  if (number != SYS_write && number != SYS_pwrite64) {
    if (call.argument(2) > IOV_MAX) return answer(call, -EINVAL);
    parts.resize(call.argument(2));
    call.thread().read_bytes(call.argument(1), parts.data(), parts.size() * sizeof(iovec));
  }
  std::size_t size = 0;
  for (iovec& part : parts) size += part.iov_len = std::min(part.iov_len, largest_write - size);

  std::optional offset(static_cast<off_t>(call.argument(3)));
  if (number == SYS_write || number == SYS_writev || (number == SYS_pwritev2 && offset == -1))
    offset.reset();
  const int options = number == SYS_pwritev2 ? call.int_argument(5) : 0;
  const int flags = ((options & (RWF_SYNC | RWF_DSYNC)) != 0 ? O_DSYNC : 0) |
                    ((options & RWF_APPEND) != 0 ? O_APPEND : 0);
  const auto gather = [&] {
    std::string bytes(size, '\0');
    for (char* to = bytes.data(); const iovec& part : parts) {
      call.thread().read_bytes(reinterpret_cast<Address>(part.iov_base), to, part.iov_len);
      to += part.iov_len;
    }
    return bytes;
  };
  return put(call, call.int_argument(0), *file, offset, flags, gather, size);
}

// sendfile, splice and copy_file_range.
bool FileCalls::copy(Call& call, const Kind&) {
  const bool sends = call.number() == SYS_sendfile, splices = call.number() == SYS_splice;
  const int from = call.int_argument(sends ? 1 : 0), to = call.int_argument(sends ? 0 : 2);
  const Address from_place = call.argument(sends ? 2 : 1), to_place = sends ? 0 : call.argument(3);
  File* const file = file_to_change(call, to);
  if (file == nullptr) return false;
  const supervisor::OpenFile* const source = call.file(from);
  if (source == nullptr || (flags_of(call, from) & O_ACCMODE) == O_WRONLY)
    return answer(call, -EBADF);
  if ((flags_of(call, to) & O_APPEND) != 0)
    return answer(call, sends || splices ? -EINVAL : -EBADF);
  if ((source->status.st_mode & S_IFMT) != (splices ? S_IFIFO : S_IFREG))
    return answer(call, -EINVAL);
  const int input = source->copy.get();
  if (pollfd ready{input, POLLIN, 0}; splices && poll(&ready, 1, 0) <= 0) {
    if (!source->blocks() || (call.argument(5) & SPLICE_F_NONBLOCK) != 0)
      return answer(call, -EAGAIN);
    call.block();
    return true;
  }
  const std::optional<off_t> from_offset = offset_at(call, from_place);
  const std::optional<off_t> to_offset = offset_at(call, to_place);
  if (from_offset && (splices || *from_offset < 0))
    return answer(call, splices ? -ESPIPE : -EINVAL);
  std::size_t size = std::min<std::size_t>(call.argument(sends ? 3 : 4), largest_copy);
  if (struct stat status{}; !splices && fstat(input, &status) == 0 && status.st_size > 0) {
    const off_t left = status.st_size - from_offset.value_or(lseek(input, 0, SEEK_CUR));
    size = std::min(size, static_cast<std::size_t>(std::max<off_t>(left, 0)));
  }
  const auto take = [&] {
    std::string bytes(size, '\0');
    const ssize_t count = from_offset ? pread(input, bytes.data(), size, *from_offset)
                                      : read(input, bytes.data(), size);
    check_scratch(count);
    call.thread().write(from_place, from_offset.value_or(0) + count);
    call.thread().write(to_place, to_offset.value_or(0) + count);
    bytes.resize(static_cast<std::size_t>(count));
    return bytes;
  };
  return put(call, to, *file, to_offset, 0, take, size);
}

// Writes at most `size` bytes. Without an offset, it uses and moves that of the descriptor.
bool FileCalls::put(Call& call, int descriptor, File& file, std::optional<off_t> offset, int flags,
                    const std::function<std::string()>& take_bytes, std::size_t size) {
  const int theirs = call.file(descriptor)->copy.get();
  flags |= flags_of(call, descriptor);
  if (offset && *offset < 0) return answer(call, -EINVAL);
  if (!is_writable(flags)) return answer(call, -EBADF);
  if (size == 0) return answer(call, 0);
  const FileContents contents = tree_.open(file);
  const off_t start = (flags & O_APPEND) != 0 ? contents.size()
                      : offset                ? *offset
                                              : lseek(theirs, 0, SEEK_CUR);
  if (start >= largest_file) return answer(call, -EFBIG);
  if (disk_.full && start + static_cast<off_t>(size) > std::max(contents.size(), file.reserved) &&
      lacks_space(call, file, tree_.label_of(file)))
    return answer(call, -ENOSPC);
  const std::string bytes = take_bytes();
  if (bytes.empty()) return answer(call, 0);
  tree_.write(file, contents, start, bytes);
  if (!offset) check_scratch(lseek(theirs, start + std::ssize(bytes), SEEK_SET));
  if ((flags & O_DSYNC) == 0 || file.in_memory) return answer(call, std::ssize(bytes));
  return sync(call, {file.id}, tree_.label_of(file), std::ssize(bytes));
}

bool FileCalls::truncate(Call& call, const Kind& kind) {
  const auto size = static_cast<off_t>(call.argument(1));
  File* file = nullptr;
  if (call.number() == SYS_ftruncate) {
    file = file_to_change(call, call.int_argument(0));
    if (file == nullptr || !is_writable(flags_of(call, call.int_argument(0)))) return false;
  } else {
    struct stat status {};
    if (examine(call, kind.first, 0, status) != 0 || !S_ISREG(status.st_mode))
      return translate(call, kind);
    file = tree_.find(status);
    if (file == nullptr) report_change(call, place_of(locate(call, kind.first)));
    if (file == nullptr || file->references == 0) return translate(call, kind);
    if ((status.st_mode & S_IWUSR) == 0) return answer(call, -EACCES);
  }
  if (size < 0 || size > largest_file) return answer(call, size < 0 ? -EINVAL : -EFBIG);
  tree_.resize(*file, size);
  return answer(call, 0);
}

// The real file stays sparse.
bool FileCalls::allocate(Call& call, const Kind&) {
  File* const file = file_to_change(call, call.int_argument(0));
  if (file == nullptr) return false;
  const int mode = call.int_argument(1) & ~FALLOC_FL_KEEP_SIZE;
  const bool keeps_size = mode != call.int_argument(1), punches = mode == FALLOC_FL_PUNCH_HOLE;
  const auto offset = static_cast<off_t>(call.argument(2));
  const auto length = static_cast<off_t>(call.argument(3));
  if (offset < 0 || length <= 0) return answer(call, -EINVAL);
  if (mode != 0 && mode != FALLOC_FL_ZERO_RANGE && !(punches && keeps_size))
    return answer(call, -EOPNOTSUPP);
  if (!is_writable(flags_of(call, call.int_argument(0)))) return answer(call, -EBADF);
  if (length > largest_file - offset) return answer(call, -EFBIG);
  const FileContents contents = tree_.open(*file);
  const off_t end = offset + length, size = contents.size();
  if (!punches && end > std::max(size, file->reserved)) {
    if (lacks_space(call, *file, tree_.label_of(*file))) return answer(call, -ENOSPC);
    file->reserved = end;
  }
  if (mode != 0) {
    for (const Extent& page : contents.pages(offset, end))
      tree_.write(*file, contents, page.offset, std::string(page.bytes.size(), '\0'));
  }
  if (!keeps_size && end > size) tree_.resize(*file, end);
  return answer(call, 0);
}

bool FileCalls::map(Call& call, const Kind&) {
  const int flags = call.int_argument(3);
  if ((call.argument(2) & PROT_WRITE) == 0 || (flags & MAP_SHARED) == 0 ||
      (flags & MAP_ANONYMOUS) != 0)
    return false;
  if (File* const file = file_to_change(call, call.int_argument(4))) tree_.mapped(*file);
  return false;
}

bool FileCalls::sync_file(Call& call, const Kind&) {
  const supervisor::OpenFile* const open = call.file(call.int_argument(0));
  if (open == nullptr || (flags_of(call, call.int_argument(0)) & O_PATH) != 0)
    return answer(call, -EBADF);
  // sync_file_range() flushes neither the file's size nor the disk's cache.
  const bool promises = call.number() != SYS_sync_file_range;
  if (!S_ISREG(open->status.st_mode) && !S_ISDIR(open->status.st_mode))
    return answer(call, promises ? -EINVAL : -ESPIPE);
  const File* const file = tree_.find(open->status);
  if (!promises || file == nullptr || file->in_memory) return answer(call, 0);
  return sync(call, {file->id}, tree_.label_of(*file), 0);
}

bool FileCalls::sync_all(Call& call, const Kind&) {
  if (call.number() == SYS_syncfs && call.file(call.int_argument(0)) == nullptr)
    return answer(call, -EBADF);
  return sync(call, tree_.all_files(), "all files", 0);
}

bool FileCalls::sync_mapping(Call& call, const Kind&) {
  const Address start = call.argument(0), end = start + call.argument(1);
  if ((call.argument(2) & MS_SYNC) == 0 || (call.argument(2) & MS_ASYNC) != 0) return false;
  if (start % disk_page != 0) return answer(call, -EINVAL);
  std::vector<FileTree::Id> files;
  std::string label;
  bool is_mapped = false;
  std::istringstream mappings(call.thread().proc_file("maps"));
  for (std::string line; std::getline(mappings, line);) {
    unsigned long from = 0, to = 0, inode = 0;
    char writing = 0, sharing = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx %*c%c%*c%c %*s %*s %lu", &from, &to, &writing, &sharing,
                    &inode) != 5 ||
        to <= start || from >= end)
      continue;
    is_mapped = true;
    if (sharing != 's' || line.find(tree_.root()) == std::string::npos) continue;
    const File* const file = tree_.find(inode);
    if (file == nullptr || file->in_memory) continue;
    if (writing == 'w' && !file->pages && file->references > 0)
      call.report(
          "writes to " + tree_.label_of(*file) +
          " through a mapping that was read-only at first; power failures keep those writes");
    if (std::find(files.begin(), files.end(), file->id) == files.end()) files.push_back(file->id);
    label = tree_.label_of(*file);
  }
  if (files.empty()) return answer(call, is_mapped || start == end ? 0 : -ENOMEM);
  return sync(call, std::move(files), std::move(label), 0);
}

bool FileCalls::sync(Call& call, std::vector<FileTree::Id> files, std::string label, long result) {
  // sync() has no way to report an error.
  const bool fails = call.number() != SYS_sync && std::exchange(disk_.failing, false);
  const std::uint64_t number = syncs_.begin(call.now(), std::move(files), std::move(label), fails);
  if (fails) result = -EIO;
  return disk_.settings.lies ? answer(call, result) : await_sync(call, {number, result});
}

bool FileCalls::await_sync(Call& call, WaitingThread waiting) {
  const std::optional<Instant> end = syncs_.end_of(waiting.sync);
  if (end && *end <= call.now()) return answer(call, waiting.result);
  if (end) {
    call.answer_at(*end, waiting.result);
  } else {
    waiting_[call.thread().id] = waiting;
    call.block({}, false);
  }
  return true;
}

}  // namespace lockstep::sim::programs

#endif
