// Reads a journal directory. Every error is a ScenarioError that names the file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/journal/format.hpp"

namespace lockstep::sim {

struct JournalSegment {
  std::filesystem::path file;
  std::uint64_t bytes = 0;  // up to the end of its last whole frame, when it was opened
  journal::Header header;
  std::optional<std::filesystem::path> checkpoint;  // the state before its first step
};

struct NodeJournal {
  std::filesystem::path directory;
  std::vector<JournalSegment> segments;  // oldest first; never empty
  std::vector<std::string> notes;        // about the parts that were skipped

  [[nodiscard]] const journal::Header& header() const { return segments.back().header; }
};

[[noreturn]] void refuse_journal(const std::filesystem::path& place, const std::string& message);

[[nodiscard]] bool holds_journal(const std::filesystem::path& directory);

// Verifies every checksum. With `allow_torn`, a file ends at its first torn or damaged frame.
[[nodiscard]] NodeJournal open_journal(const std::filesystem::path& directory, bool allow_torn);

[[nodiscard]] std::string read_checkpoint(const std::filesystem::path& file);

// Reads the first `bytes` of a file, a frame at a time.
class JournalFileReader {
 public:
  JournalFileReader(const std::filesystem::path& file, std::uint64_t bytes);

  // These return nothing at the end of the file or at a flaw. The view lasts until the next call.
  [[nodiscard]] std::optional<std::string_view> next_frame();
  [[nodiscard]] std::optional<std::string_view> next_record();

  [[nodiscard]] const std::string& flaw() const { return flaw_; }  // empty: none so far
  [[nodiscard]] std::uint64_t intact_bytes() const { return offset_; }

 private:
  [[nodiscard]] bool read_frame_up_to(std::size_t size);
  [[nodiscard]] bool buffer(std::size_t size);

  std::ifstream file_;
  std::uint64_t bytes_, offset_ = 0;
  std::string frame_, records_, flaw_;
  std::size_t consumed_ = 0;  // of records_
};

}  // namespace lockstep::sim
