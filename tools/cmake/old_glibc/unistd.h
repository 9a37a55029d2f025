// Adds gettid (glibc 2.30) and closefrom (2.34).
#pragma once

#include_next <unistd.h>

#if !__GLIBC_PREREQ(2, 30)
#include <sys/syscall.h>

inline pid_t gettid() noexcept { return static_cast<pid_t>(syscall(SYS_gettid)); }
#endif

#if !__GLIBC_PREREQ(2, 34)
#include <dirent.h>
#include <fcntl.h>
#include <sys/syscall.h>

// Runs between fork and exec, so it must not allocate.
inline void closefrom(int first) noexcept {
  if (syscall(SYS_close_range, first, ~0U, 0) == 0) return;
  // Before Linux 5.9. The limit on descriptors can be a billion, so only open ones are closed.
  const int folder = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) {
    for (long file = first, end = sysconf(_SC_OPEN_MAX); file < end; ++file)
      close(static_cast<int>(file));
    return;
  }
  alignas(dirent64) char entries[4096];
  for (long size = 0; (size = syscall(SYS_getdents64, folder, entries, sizeof entries)) > 0;) {
    for (long at = 0; at < size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(entries + at);
      at += entry->d_reclen;
      if (entry->d_name[0] == '.') continue;
      int file = 0;
      for (const char* digit = entry->d_name; *digit != '\0'; ++digit)
        file = file * 10 + (*digit - '0');
      if (file >= first && file != folder) close(file);
    }
  }
  close(folder);
}
#endif
