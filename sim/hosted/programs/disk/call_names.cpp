// Describes the call at a crash point, for the trace.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>

#include "sim/hosted/programs/disk/paths.hpp"

namespace lockstep::sim::programs {
namespace {

// The variants of a call have the name that programmers use for all of them.
std::string name_of_file_call(long number) {
  switch (number) {
    case SYS_open:
    case SYS_openat:
    case SYS_creat: return "open";
    case SYS_mkdir:
    case SYS_mkdirat: return "mkdir";
    case SYS_mknod:
    case SYS_mknodat: return "mknod";
    case SYS_symlink:
    case SYS_symlinkat: return "symlink";
    case SYS_link:
    case SYS_linkat: return "link";
    case SYS_unlink:
    case SYS_unlinkat: return "unlink";
    case SYS_rmdir: return "rmdir";
    case SYS_rename:
    case SYS_renameat:
    case SYS_renameat2: return "rename";
    case SYS_write: return "write";
    case SYS_writev: return "writev";
    case SYS_pwrite64: return "pwrite";
    case SYS_pwritev:
    case SYS_pwritev2: return "pwritev";
    case SYS_sendfile: return "sendfile";
    case SYS_splice: return "splice";
    case SYS_copy_file_range: return "copy_file_range";
    case SYS_io_submit: return "io_submit";
    case SYS_truncate: return "truncate";
    case SYS_ftruncate: return "ftruncate";
    case SYS_fallocate: return "fallocate";
    case SYS_fsync: return "fsync";
    case SYS_fdatasync: return "fdatasync";
    case SYS_msync: return "msync";
    case SYS_sync: return "sync";
    case SYS_syncfs: return "syncfs";
    default: return "system call " + std::to_string(number);
  }
}

}  // namespace

// `file` is the folder if the call creates a name, so a path among the arguments comes first.
std::string FileCalls::describe(const Call& call, const File& file) {
  const std::string name = name_of_file_call(call.number());
  if (call.number() == SYS_sync || call.number() == SYS_syncfs) return name + "()";
  const auto label = [&](Slot slot) {
    const std::string seen = slot.path < 0 ? "" : place_of(locate(call, slot)).seen;
    return seen.empty() ? tree_.label_of(file) : label_of_path(seen);
  };
  const auto found = kinds().find(call.number());
  const Kind kind = found == kinds().end() ? Kind{} : found->second;
  const bool has_two_paths = kind.handler == &FileCalls::rename_or_link;
  return name + "(" + label(kind.first) + (has_two_paths ? ", " + label(kind.second) : "") + ")";
}

}  // namespace lockstep::sim::programs

#endif
