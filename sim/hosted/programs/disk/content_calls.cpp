// System calls that change a file's contents.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>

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

// RLIMIT_FSIZE, which the kernel cannot enforce because the thread does not write itself.
off_t size_limit(const supervisor::Call& call) {
  rlimit limit{};
  check_scratch(prlimit(call.thread().id, RLIMIT_FSIZE, nullptr, &limit));
  return static_cast<off_t>(std::min<rlim_t>(limit.rlim_cur, largest_file));
}

long refuse_size(supervisor::Call& call) {
  if (size_limit(call) < largest_file) call.raise(SIGXFSZ);
  return -EFBIG;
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
  const int flags = ((options & RWF_SYNC) != 0 ? O_SYNC : 0) |
                    ((options & RWF_DSYNC) != 0 ? O_DSYNC : 0) |
                    ((options & RWF_APPEND) != 0 ? O_APPEND : 0);
  const auto gather = [&](std::size_t most) {
    std::string bytes(size, '\0');
    for (char* to = bytes.data(); const iovec& part : parts) {
      call.thread().read_bytes(reinterpret_cast<Address>(part.iov_base), to, part.iov_len);
      to += part.iov_len;
    }
    bytes.resize(most);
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
  const auto take = [&](std::size_t most) {
    std::string bytes(most, '\0');
    const ssize_t count = from_offset ? pread(input, bytes.data(), most, *from_offset)
                                      : read(input, bytes.data(), most);
    check_scratch(count);
    call.thread().write(from_place, from_offset.value_or(0) + count);
    call.thread().write(to_place, to_offset.value_or(0) + count);
    bytes.resize(static_cast<std::size_t>(count));
    return bytes;
  };
  return put(call, to, *file, to_offset, 0, take, size);
}

// Where a write ends on a full disk. Linux fills the pages that the file has. Other data before the
// write could have moved the end of the last page, so a write within that page fails or is cut too.
off_t FileCalls::end_on_full_disk(const File& file, off_t size, off_t start, off_t end) {
  end = file.holes.first_in(start, end).value_or(end);
  const off_t room = std::max(size, file.reserved);
  if (end <= room) return end;
  if (end > page_end(room)) return page_end(room);
  const bool may_straddle = end > start && disk_page % (end - start) != 0;
  return std::max(room, may_straddle && random_.chance({1, 2}) ? start + (end - start) / 2 : start);
}

// Writes at most `size` bytes. Without an offset, it uses and moves that of the descriptor.
bool FileCalls::put(Call& call, int descriptor, File& file, std::optional<off_t> offset, int flags,
                    const std::function<std::string(std::size_t)>& take_bytes, std::size_t size) {
  const int theirs = call.file(descriptor)->copy.get();
  flags |= flags_of(call, descriptor);
  if (offset && *offset < 0) return answer(call, -EINVAL);
  if (!is_writable(flags)) return answer(call, -EBADF);
  if (size == 0) return answer(call, 0);
  if (waits_at_crash_point(call, &file)) return true;
  if (const auto& fails = disk_.settings.fails_write;
      fails && !file.in_memory && fails(tree_.label_of(file)))
    return answer(call, -EIO);
  const FileContents contents = tree_.open(file);
  const off_t start = (flags & O_APPEND) != 0 ? contents.size()
                      : offset                ? *offset
                                              : lseek(theirs, 0, SEEK_CUR);
  const off_t limit = size_limit(call);
  if (start >= limit) return answer(call, refuse_size(call));
  off_t end = std::min(start + static_cast<off_t>(size), limit);
  const off_t fitting = disk_.full ? end_on_full_disk(file, contents.size(), start, end) : end;
  if (fitting < end && lacks_space(call, file, tree_.label_of(file))) end = fitting;
  if (end <= start) return answer(call, -ENOSPC);
  const std::string bytes = take_bytes(static_cast<std::size_t>(end - start));
  if (bytes.empty()) return answer(call, 0);
  end = start + std::ssize(bytes);
  tree_.write(file, contents, start, bytes);
  if (has_watchers_) tell_watchers(descriptor_link(call, descriptor));
  if (!offset) check_scratch(lseek(theirs, end, SEEK_SET));
  if ((flags & O_DSYNC) == 0 || file.in_memory) return answer(call, end - start);
  return sync(call, {{{file.id, start, end}}, (flags & O_SYNC) != O_SYNC}, tree_.label_of(file),
              end - start, descriptor);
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
  if (size > size_limit(call) && size > tree_.open(*file).size())
    return answer(call, refuse_size(call));
  if (waits_at_crash_point(call, file)) return true;
  tree_.resize(*file, size);
  tell_watchers(call.number() == SYS_ftruncate ? descriptor_link(call, call.int_argument(0))
                                               : locate(call, kind.first).reach);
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
  if (mode != 0 && mode != FALLOC_FL_ZERO_RANGE && !(punches && keeps_size)) {
    call.note_gap("uses a mode of fallocate that is not supported");
    return answer(call, -EOPNOTSUPP);
  }
  if (!is_writable(flags_of(call, call.int_argument(0)))) return answer(call, -EBADF);
  if (length > largest_file - offset) return answer(call, -EFBIG);
  const FileContents contents = tree_.open(*file);
  const off_t end = offset + length, size = contents.size();
  if (!keeps_size && end > std::max(size, size_limit(call))) return answer(call, refuse_size(call));
  if (waits_at_crash_point(call, file)) return true;
  if (!punches && (end > std::max(size, file->reserved) || file->holes.first_in(offset, end))) {
    if (lacks_space(call, *file, tree_.label_of(*file))) return answer(call, -ENOSPC);
    file->reserved = std::max(file->reserved, end);
    file->holes.remove(page_start(offset), page_end(end));
  }
  if (mode != 0) {
    for (const Extent& page : contents.pages(offset, end))
      tree_.write(*file, contents, page.offset, std::string(page.bytes.size(), '\0'));
  }
  if (!keeps_size && end > size) tree_.resize(*file, end);
  tell_watchers(descriptor_link(call, call.int_argument(0)));
  return answer(call, 0);
}

bool FileCalls::map(Call& call, const Kind&) {
  const int flags = call.int_argument(3), descriptor = call.int_argument(4);
  if ((flags & MAP_SHARED) == 0 || (flags & MAP_ANONYMOUS) != 0) return false;
  if ((call.argument(2) & PROT_WRITE) == 0) {
    // mprotect() is not intercepted. It can make the mapping writable if the descriptor is.
    const supervisor::OpenFile* const open = call.file(descriptor);
    if (open == nullptr || tree_.find(open->status) == nullptr ||
        !is_writable(flags_of(call, descriptor)))
      return false;
  }
  if (File* const file = file_to_change(call, descriptor)) tree_.mapped(*file);
  return false;
}

}  // namespace lockstep::sim::programs

#endif
