// System calls that make changes durable. No sync reaches the host.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <sstream>

#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

// msync() ignores a mapping of a read-only descriptor, which lacks the kernel's flag "sh".
bool is_of_writable_descriptor(const supervisor::Tracee& thread, const std::string& mapping) {
  const std::string details = thread.proc_file("smaps");
  const std::size_t flags = details.find("VmFlags:", details.find(mapping));
  return details.find(" sh ", flags) < details.find('\n', flags);
}

}  // namespace

bool FileCalls::sync_file(Call& call, const Kind&) {
  const supervisor::OpenFile* const open = call.file(call.int_argument(0));
  if (open == nullptr || (fcntl(open->copy.get(), F_GETFL) & O_PATH) != 0)
    return answer(call, -EBADF);
  // sync_file_range() flushes neither the file's size nor the disk's cache.
  const bool promises = call.number() != SYS_sync_file_range;
  if (!S_ISREG(open->status.st_mode) && !S_ISDIR(open->status.st_mode))
    return answer(call, promises ? -EINVAL : -ESPIPE);
  const File* const file = tree_.find(open->status);
  if (!promises || file == nullptr || file->in_memory) return answer(call, 0);
  return waits_at_crash_point(call, file) ||
         sync(call, {{{file->id}}, call.number() == SYS_fdatasync}, tree_.label_of(*file), 0,
              call.int_argument(0));
}

bool FileCalls::sync_all(Call& call, const Kind&) {
  if (call.number() == SYS_syncfs) {
    const supervisor::OpenFile* const open = call.file(call.int_argument(0));
    if (open == nullptr) return answer(call, -EBADF);
    const File* const file = tree_.find(open->status);
    if (file == nullptr || file->in_memory) return answer(call, 0);  // another file system
  }
  return waits_at_crash_point(call, tree_.find(node_folder)) ||
         sync(call, tree_.everything(), "all files", 0);
}

bool FileCalls::sync_mapping(Call& call, const Kind&) {
  const Address start = call.argument(0), end = start + call.argument(1);
  if ((call.argument(2) & MS_SYNC) == 0 || (call.argument(2) & MS_ASYNC) != 0) return false;
  if (start % disk_page != 0) return answer(call, -EINVAL);
  FileTree::Sync scope{{}, true};
  const File* last = nullptr;
  bool is_mapped = false;
  std::istringstream mappings(call.thread().proc_file("maps"));
  for (std::string line; std::getline(mappings, line);) {
    Address from = 0, to = 0, offset = 0, inode = 0;
    char dash = 0;
    std::string rights, device;
    std::istringstream(line) >> std::hex >> from >> dash >> to >> rights >> offset >> device >>
        std::dec >> inode;
    if (to <= start || from >= end) continue;
    is_mapped = true;
    if (!rights.ends_with('s') || line.find(tree_.root()) == std::string::npos) continue;
    const File* const file = tree_.find(inode);
    if (file == nullptr || file->in_memory) continue;
    if (rights[1] != 'w' && !is_of_writable_descriptor(call.thread(), line)) continue;
    scope.parts.push_back({file->id, static_cast<off_t>(offset + std::max(start, from) - from),
                           static_cast<off_t>(offset + std::min(end, to) - from)});
    last = file;
  }
  if (last == nullptr || start == end) return answer(call, is_mapped || start == end ? 0 : -ENOMEM);
  return waits_at_crash_point(call, last) || sync(call, std::move(scope), tree_.label_of(*last), 0);
}

// Linux reports a failed sync once through each open file that was open at the time. The number of
// failures that an open file has seen is stored as its signal for F_SETSIG, which disks never send.
bool FileCalls::take_sync_error(Call& call, int descriptor, const File& file) {
  if (file.failed_syncs == 0) return false;
  const int copy = call.file(descriptor)->copy.get(), mark = 1 + file.failed_syncs % 63;
  if (fcntl(copy, F_GETSIG) == mark) return false;
  check_scratch(fcntl(copy, F_SETSIG, mark));
  return true;
}

bool FileCalls::sync(Call& call, FileTree::Sync scope, std::string label, long result,
                     int descriptor) {
  // sync() has no way to report an error.
  const bool fails = call.number() != SYS_sync && std::exchange(disk_.failing, false);
  // The sync may commit the file's removal, after which it cannot be found.
  const File* const file = descriptor < 0 ? nullptr : tree_.find(call.file(descriptor)->status);
  const std::uint64_t number = syncs_.begin(call.now(), std::move(scope), std::move(label), fails);
  examines_opens_ = examines_opens_ || fails;
  const bool has_error = file != nullptr && take_sync_error(call, descriptor, *file);
  if (fails || has_error) result = -EIO;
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

std::optional<FileCalls::WaitingThread> FileCalls::take_stalled_sync(pid_t thread) {
  const auto waiting = waiting_.extract(thread);
  return waiting ? std::optional(waiting.mapped()) : std::nullopt;
}

}  // namespace lockstep::sim::programs

#endif
