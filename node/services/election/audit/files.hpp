// AuditFiles: the files of an open audit database, and whether their names still lead to them.
//
// SQLite goes on writing to files that were deleted or renamed, and reports success. This class
// never opens the files, because closing a descriptor would release SQLite's locks.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace lockstep::node {

class AuditFiles {
 public:
  enum class State : std::uint8_t {
    in_place,
    changed,  // they are the same files, but another program has written to them
    gone,     // the database, its -wal file or its -shm file is missing or is another file
    folder_gone
  };

  AuditFiles() = default;
  // REQUIRES: the database is open, with a write-ahead log.
  explicit AuditFiles(const std::filesystem::path& database);

  [[nodiscard]] State state() const;
  // Call it after each write of this process.
  void note_write();

  [[nodiscard]] std::string path_for_copy() const;
  // These two throw std::filesystem::filesystem_error.
  void remove_copy() const;
  // Another file at the database's path is kept under a new name, which is returned.
  [[nodiscard]] std::string put_copy_in_place();

 private:
  struct Seen {
    std::uint64_t device = 0, inode = 0;
    std::int64_t bytes = 0, modified_ns = 0;
    friend bool operator==(const Seen&, const Seen&) = default;
  };
  // Nothing: the path leads to no file.
  [[nodiscard]] static std::optional<Seen> look_at(const std::filesystem::path& path);
  [[nodiscard]] static bool is_same(const std::optional<Seen>& now, const Seen& before);

  std::filesystem::path configured_, path_;  // the latter without symbolic links, as SQLite has it
  Seen folder_;
  std::array<Seen, 3> files_;  // the database, -wal and -shm
  Seen copy_;                  // the latest that was put in place; the next attempt may replace it
};

}  // namespace lockstep::node
