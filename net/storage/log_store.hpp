// LogStore: the write-ahead log of one node, a folder of segments (docs/reference/storage.md).
//
// Promises that what sync() returned for is there after any crash, in order, and that nothing else
// is believed: a torn tail is cut with a warning, damage before it refuses to open and names file
// and offset. An error of the disk is final: the store throws StorageFailed and must not be used
// again.
//
// append(), take() and the questions belong to the thread that owns the node; write() may run on
// any one thread meanwhile, with a batch that was taken.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "net/log/log.hpp"
#include "net/storage/files.hpp"

namespace lockstep::net {

// The disk failed or the folder cannot be used. what() is a sentence that names the file and what
// to do.
struct StorageFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Four that are only thrown at a start. Another process has the folder; what it holds cannot be
// trusted, and where; it belongs to another cluster, node or version; it holds more than fits into
// memory.
struct LogLocked : StorageFailed {
  using StorageFailed::StorageFailed;
};
struct LogDamaged : StorageFailed {
  using StorageFailed::StorageFailed;
};
struct LogForeign : StorageFailed {
  using StorageFailed::StorageFailed;
};
struct LogTooLarge : StorageFailed {
  using StorageFailed::StorageFailed;
};

struct StorageOptions {
  std::string folder;   // made if it is not there; locked while open
  std::string cluster;  // a folder of another cluster or node is refused
  NodeId node;
  std::uint64_t segment_bytes = 64 * 1024 * 1024;
  std::uint64_t reserve_bytes =
      1024 * 1024;  // of the newest segment, for votes when the disk is full
  // Whoever uses it may call release(), and knows from the records whether the first are missing.
  bool releases = false;
  std::uint64_t memory_bytes = UINT64_MAX;  // there are, for what is found and who starts on it
};

// Throws LogTooLarge if a start needs more memory than there is. `advice`: another way out.
void require_memory(const std::string& what, std::uint64_t needed, std::uint64_t available,
                    const std::string& advice = {});
// What a start needs for so many records of this total size: as read, and as a machine keeps them.
[[nodiscard]] constexpr std::uint64_t memory_to_load(std::uint64_t records, std::uint64_t bytes) {
  return 2 * (bytes + 100 * records);
}

class LogStore {
 public:
  // A run of records that go down with one sync.
  struct Batch {
    std::string bytes;       // frames
    std::uint64_t last = 0;  // number of its last record
  };

  using Found = std::function<void(std::uint32_t format, std::uint64_t number, std::string_view)>;

  // Opens or creates. With `found`, the records go there and are not kept. Throws StorageFailed.
  LogStore(Files& files, StorageOptions options, Log& log, const Found& found = nullptr);
  ~LogStore();
  LogStore(const LogStore&) = delete;
  LogStore& operator=(const LogStore&) = delete;

  // What was durable when it was opened, oldest first; moved out.
  [[nodiscard]] std::vector<std::string> take_recovered();

  // Drawn when the log was made: no other log of this node is likely to have it. Not 0.
  [[nodiscard]] std::uint32_t salt() const;

  // Its first records are not there: they were released, or are lost.
  [[nodiscard]] bool begins_late() const;

  // Numbers run on from call to call, the first of this opening is 1.
  std::uint64_t append(std::string_view record);
  [[nodiscard]] bool has_waiting() const;
  // Everything that waits. REQUIRES: has_waiting(), and no batch is out.
  [[nodiscard]] Batch take();
  // Writes and syncs. Throws StorageFailed.
  void write(const Batch& batch);

  // False while only the reserve is left and there is no further segment: then nothing should be
  // appended but votes.
  [[nodiscard]] bool has_room() const;
  // No room, and the disk has none for a further segment. Without room and not full, the next
  // segment is still being made: what is asked then may be tried again in a moment.
  [[nodiscard]] bool is_full() const;
  // Deletes what was released, 128 MiB a call, and makes the next segment ahead of need, if it is
  // time. Blocks; may run on any thread, also while write() runs on another one. A full disk is no
  // failure, is_full() tells; nor is a process or a kernel that is short of open files or memory.
  // While records come it takes its time (zero_pace.hpp), and calls `meanwhile` at each rest.
  // Throws StorageFailed.
  void prepare(const std::function<void()>& meanwhile = nullptr);
  // It is time for that, and the last attempt did not find the disk full.
  [[nodiscard]] bool wants_segment() const;

  // Records below this one, as append() counts, are not needed again, and none of earlier openings;
  // 0: all are. prepare() deletes the segments that hold nothing else.
  void release(std::uint64_t below);

  // For SharedLog. Numbers here count over the life of the log: those of append() and this many.
  [[nodiscard]] std::uint64_t earlier_records() const;
  void release_number(std::uint64_t below);
  // The first record of the segment in which that one is, or would be.
  [[nodiscard]] std::uint64_t segment_begin(std::uint64_t number) const;
  [[nodiscard]] std::uint64_t format_2_from() const;  // 0: the log is of format 1
  // Frames of records that are written and not released; positions count the bytes of frames, from
  // the first that was recovered. As write(), and not beside it. Nothing while the process is short
  // of open files. Throws StorageFailed.
  [[nodiscard]] std::optional<std::string> read(std::uint64_t position, std::uint64_t bytes);

  // How long the writes and syncs took, newest last, since the last call; nanoseconds.
  [[nodiscard]] std::vector<Duration> take_sync_times();
  [[nodiscard]] std::uint64_t bytes_on_disk() const;
  // How much can be appended, the reserve aside, if all segments together may have `capacity`
  // bytes. What was released counts as free, as does what lies below record number `soon`.
  [[nodiscard]] std::uint64_t usable_bytes(std::uint64_t capacity, std::uint64_t soon = 0) const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lockstep::net
