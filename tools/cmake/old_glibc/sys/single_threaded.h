// Adds __libc_single_threaded (glibc 2.32). Without this header, libstdc++ makes every copy of a
// shared_ptr atomic, even in the simulator, which has one thread.
#pragma once

#if __has_include_next(<sys/single_threaded.h>)
#include_next <sys/single_threaded.h>
#else
// The address is null if the glibc that runs the program is old too.
extern char lockstep_libc_flag __asm__("__libc_single_threaded") __attribute__((weak));

inline bool lockstep_is_single_threaded() noexcept {
  return &lockstep_libc_flag != nullptr && lockstep_libc_flag != 0;
}
#define __libc_single_threaded lockstep_is_single_threaded()
#endif
