// One file of a journal, written from start to end as checksummed frames.
#pragma once

#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <string_view>

namespace lockstep::net {

struct JournalUnusable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws JournalUnusable with the text of errno.
[[noreturn]] void throw_journal_error(std::string_view action, const std::filesystem::path& path);

// An open file descriptor. A file that it creates has mode 0600.
class OpenFile {
 public:
  OpenFile(const std::filesystem::path& path, int flags);
  ~OpenFile();
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  int descriptor_;
};

class JournalFile {
 public:
  // The file must not exist yet.
  explicit JournalFile(std::filesystem::path path);

  // Writes all of the content, or nothing and throws JournalUnusable.
  void append(std::string_view content);
  // Returns by how many bytes the file grows when content of this size is appended.
  [[nodiscard]] std::uint64_t growth(std::uint64_t content_bytes) const;
  // False if the file was deleted, renamed or replaced.
  [[nodiscard]] bool is_in_place() const;
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] std::uint64_t size() const { return size_; }

 private:
  std::filesystem::path path_;
  OpenFile file_;
  std::uint64_t size_ = 0;
  std::string frame_;
};

}  // namespace lockstep::net
