// Writes the core file of a stopped process, in the format of Linux, and leaves the process as it
// is.
//
// The kernel writes a core only when a process dies, to a place that the host chooses, and gdb
// cannot attach to a process that is traced already.
#pragma once
#ifdef __x86_64__

#include <string>
#include <vector>

#include "sim/hosted/supervisor/inspection.hpp"
#include "sim/hosted/supervisor/tracee.hpp"

namespace lockstep::sim::supervisor {

// `threads` are those of one process. A debugger starts in the first one, and shows that it got
// `signal`, unless that is 0. Throws std::system_error, and then leaves no file.
void write_core_file(const std::string& path, const std::vector<Tracee>& threads, int signal,
                     const StoppedProcess::Relocation& relocate);

}  // namespace lockstep::sim::supervisor

#endif
