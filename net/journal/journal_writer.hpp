// Writes a node's journal into a directory of bounded size that only its owner can read.
//
// The oldest segments are deleted first. A replay must begin at a start of the process or at a
// checkpoint, so the steps after the newest such point are kept, up to half of the limit.
//
// Nothing is synced. A write error ends the recording with a warning and never stops the node.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "core/journal/format.hpp"
#include "net/journal/checkpoint_process.hpp"
#include "net/journal/journal_file.hpp"

namespace lockstep::net {

struct JournalOptions {
  static constexpr std::uint64_t least_bytes = std::uint64_t{1} << 20;
  std::filesystem::path directory;
  std::uint64_t max_bytes = std::uint64_t{1} << 30;  // of all files, at all times
  Duration checkpoint_timeout = seconds(60);         // without any progress
};

class JournalWriter {
 public:
  using Warn = std::function<void(const std::string&)>;

  // Creates the directory, or continues the same node's journal in it. Without `save` there are no
  // checkpoints. Throws JournalUnusable.
  JournalWriter(JournalOptions options, journal::Header header, Warn warn, SaveState save = {});
  ~JournalWriter();

  // Sets the step's wall-clock time and buffers the step. Call it before the next step begins.
  void append(journal::Step& step);
  // Gives the following steps this time instead of the wall clock's.
  void set_time(std::int64_t wall_ns) { given_ns_ = wall_ns; }
  // Passes the buffer to the kernel, where it survives a crash of the process. append() does so
  // after at most 256 KiB or 100 ms.
  void flush();

  [[nodiscard]] bool writes_checkpoint() const { return checkpoint_.has_value(); }
  // A larger event is recorded as omitted.
  [[nodiscard]] std::uint64_t largest_event() const;

 private:
  struct Segment {
    std::uint64_t number = 0;
    std::uint64_t bytes = 0;  // including its checkpoint
  };

  void claim_directory();
  void require_own(const std::filesystem::path& segment) const;
  void begin_segment();
  void replace_lost_segment();
  void write_buffer();
  void make_room(std::uint64_t bytes);
  void begin_checkpoint();
  void collect_checkpoint();
  void abandon_checkpoint();
  void warn_of_gap(const std::string& reason);
  [[nodiscard]] std::filesystem::path path_of(std::uint64_t number, std::string_view suffix) const;
  [[nodiscard]] std::uint64_t quarter() const { return options_.max_bytes / 4; }

  JournalOptions options_;
  journal::Header header_;
  Warn warn_;
  SaveState save_;
  std::optional<OpenFile> lock_;
  std::optional<JournalFile> file_;  // none: the recording has ended
  std::deque<Segment> segments_;     // oldest first
  std::uint64_t bytes_ = 0;          // of all segments
  std::uint64_t base_ = 0;           // the newest segment at which a replay can begin
  std::string buffer_;
  std::int64_t flushed_ns_ = 0;
  std::optional<std::int64_t> given_ns_;
  bool warned_of_gap_ = false;

  std::optional<CheckpointProcess> checkpoint_;
  std::uint64_t checkpoint_segment_ = 0;
  std::uint64_t since_checkpoint_ = 0;             // bytes since the latest attempt
  std::uint64_t checkpoint_interval_ = quarter();  // doubles with each failure
};

}  // namespace lockstep::net
