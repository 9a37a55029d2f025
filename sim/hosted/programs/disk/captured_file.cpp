#include "sim/hosted/programs/disk/captured_file.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>

namespace lockstep::sim::programs {

bool CapturedFile::handle(supervisor::Call& call) {
  if (settings_.captured_paths.empty()) return false;
  switch (call.number()) {
    case SYS_open:
    case SYS_creat: return open(call, 0);
    case SYS_openat: return open(call, 1);
    case SYS_write:
    case SYS_writev:
    case SYS_sendfile: return write(call, call.int_argument(0));
    case SYS_splice:
    case SYS_copy_file_range: return write(call, call.int_argument(2));
    default: return false;
  }
}

bool CapturedFile::open(supervisor::Call& call, int path_index) {
  const int flags = call.number() == SYS_creat ? O_WRONLY : call.int_argument(path_index + 1);
  const auto in_folder = [](const std::string& path) {
    return (std::filesystem::path(node_folder) / path).lexically_normal();
  };
  if ((flags & O_ACCMODE) == O_RDONLY) return false;
  const auto opened = in_folder(call.text(call.argument(path_index)));
  const auto is_opened = [&](const std::string& path) { return in_folder(path) == opened; };
  if (std::ranges::none_of(settings_.captured_paths, is_opened)) return false;
  const supervisor::Address options = (flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0;
  const long descriptor = call.attempt_as(SYS_memfd_create, {call.lend(std::string()), options});
  if (descriptor >= 0) {
    const struct stat& status = call.file(static_cast<int>(descriptor))->status;
    openings_[{status.st_dev, status.st_ino}] = ++opened_;
  }
  call.answer(descriptor);
  return true;
}

// The kernel writes, and the file is then emptied again.
bool CapturedFile::write(supervisor::Call& call, int descriptor) {
  const supervisor::OpenFile* const file = call.file(descriptor);
  if (file == nullptr) return false;
  const auto opening = openings_.find({file->status.st_dev, file->status.st_ino});
  if (opening == openings_.end()) return false;
  const long result = call.attempt();
  const int copy = file->copy.get();
  const off_t size = lseek(copy, 0, SEEK_END);
  std::string bytes(size < 0 ? 0 : static_cast<std::size_t>(size), '\0');
  if (pread(copy, bytes.data(), bytes.size(), 0) != size || ftruncate(copy, 0) != 0 ||
      lseek(copy, 0, SEEK_SET) != 0)
    supervisor::throw_errno("cannot read the assertions of a program");
  settings_.on_capture(opening->second, bytes);
  call.finish(result);  // a pipe may have nothing to splice yet
  return true;
}

}  // namespace lockstep::sim::programs

#endif
