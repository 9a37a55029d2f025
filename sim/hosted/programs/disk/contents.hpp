// Reads and writes one real file, and skips its holes, so that a large preallocation costs nothing.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::programs {

inline constexpr off_t disk_page = 4096, disk_sector = 512;

[[nodiscard]] constexpr off_t page_start(off_t offset) { return offset / disk_page * disk_page; }
[[nodiscard]] constexpr off_t page_end(off_t size) { return page_start(size + disk_page - 1); }

// A set of offsets, such as the holes of a file.
class Ranges {
 public:
  void add(off_t from, off_t to);
  void remove(off_t from, off_t to);
  [[nodiscard]] std::optional<off_t> first_in(off_t from, off_t to) const;

 private:
  std::map<off_t, off_t> starts_;  // by end
};

struct Extent {
  off_t offset = 0;
  std::string bytes;
};

// Keep this only briefly: a file that is open for writing cannot be executed.
class FileContents {
 public:
  FileContents(int folder, const std::string& name);  // whatever the file's permissions

  [[nodiscard]] off_t size() const;
  [[nodiscard]] std::string read(off_t from, off_t to) const;  // shorter at the end of the file
  // The parts of the range that are not all zeros, one for each page.
  [[nodiscard]] std::vector<Extent> pages(off_t from, off_t to) const;
  void write(off_t offset, std::string_view bytes) const;
  void resize(off_t size) const;

 private:
  supervisor::Descriptor file_;
};

}  // namespace lockstep::sim::programs
