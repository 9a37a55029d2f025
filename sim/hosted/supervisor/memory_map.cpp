#include "sim/hosted/supervisor/memory_map.hpp"
#ifdef __x86_64__

#include <sstream>

namespace lockstep::sim::supervisor {

std::vector<Mapping> mappings_of(const Tracee& thread) {
  std::vector<Mapping> mappings;
  std::istringstream lines(thread.proc_file("smaps"));
  for (std::string line; std::getline(lines, line);) {
    const std::string label = line.substr(0, line.find(' '));
    if (label.ends_with(':')) {
      if ((label == "Anonymous:" || label == "Swap:") && !line.ends_with(" 0 kB"))
        mappings.back().has_own_pages = true;
      continue;
    }
    Mapping& mapping = mappings.emplace_back();
    std::istringstream fields(line);
    char dash = 0;
    std::string rights, device, inode;
    fields >> std::hex >> mapping.start >> dash >> mapping.end >> rights >> mapping.offset >>
        device >> inode >> std::ws;
    std::getline(fields, mapping.path);
    mapping.is_readable = rights.at(0) == 'r';
    mapping.is_writable = rights.at(1) == 'w';
    mapping.is_executable = rights.at(2) == 'x';
    mapping.is_shared = rights.at(3) == 's';
  }
  return mappings;
}

}  // namespace lockstep::sim::supervisor

#endif
