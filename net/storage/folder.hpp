// Folder: the files of one log. Opening repairs what a crash left and makes durable what was
// found; making adds a segment.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/storage/files.hpp"
#include "net/storage/log_store.hpp"
#include "net/storage/open_segment.hpp"
#include "net/storage/scan.hpp"

namespace lockstep::net::storage {

struct Opened {
  std::unique_ptr<File> lock;
  Header log;
  OpenSegment current;
  OpenSegment spare;  // without a file if there is none
  std::uint64_t next_number = 1;
  std::uint64_t position = 0, format_2_from = 0;  // as in Scan
  std::uint32_t chain = 0;
  std::uint64_t total = 0;  // bytes of all segments
  std::vector<Used> used;
  std::vector<std::string> records;
};

// Throws StorageFailed and FileError.
[[nodiscard]] Opened open_folder(Files& files, const StorageOptions& options, Log& log,
                                 const LogStore::Found& sink = nullptr);

// Says whether the next step is to be a small one.
using Pause = std::function<bool(std::uint64_t bytes_made)>;
// A segment of zeros that starts with `beginning`: under its name, and durable, or not at all,
// except when the power goes. `pause` is called between its steps. Throws FileError.
[[nodiscard]] OpenSegment make_segment(Files& files, const std::string& folder,
                                       std::uint64_t number, std::uint64_t size,
                                       const std::string& beginning, const Pause& pause = nullptr);

// Whether the error says that there is no space left.
[[nodiscard]] bool is_full(const FileError& error);
// Whether a segment may be made in a while where this error kept it from being made: there is no
// space, or the process or the kernel is short of open files or memory.
[[nodiscard]] bool may_pass(const FileError& error);

// Durable when it returns; a crash leaves the old text or the new one. Throws FileError.
void replace_file(Files& files, const std::string& folder, const std::string& name,
                  const std::string& text);

}  // namespace lockstep::net::storage
