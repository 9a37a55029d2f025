// SharedLog: the log of all machines of a node, with one sync for all of them
// (docs/reference/storage.md).
//
// Promises each machine what LogStore does, of its own records. Segments go when all machines have
// released them; what a quiet one still needs there is first copied forward, once that frees more
// than it copies. So the log has at most twice what is needed, and three segments.
//
// Until begin_format_2() it writes what a version that knows format 1 reads: the first machine has
// the log for itself, each other one a log in a folder of its own, and nothing is deleted. Such a
// log stays as the beginning of that machine's records until they are released.
//
// write() and prepare() may each run on another thread; all else belongs to the owner's.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/storage/log_store.hpp"
#include "net/storage/usage.hpp"

namespace lockstep::net {

class SharedLog;

// One machine's part of it. Its records count from 1 in each opening, as a RecordSeq does.
class MachineLog {
 public:
  MachineLog(SharedLog& log, storage::MachineId id, StorageOptions own)
      : log_(log), id_(id), own_options_(std::move(own)) {}

  // The recovered records are those that were durable and not released when the log was opened.
  // These two read them from the disk, oldest first, and throw StorageFailed. Call them before the
  // log's first prepare(). Only the second loads them all, and throws LogTooLarge.
  void read_recovered(const std::function<void(std::string_view)>& each) const;
  [[nodiscard]] std::vector<std::string> take_recovered();
  [[nodiscard]] std::uint64_t recovered_count() const { return before_ + 1 - first_; }
  [[nodiscard]] std::uint64_t recovered_bytes() const;  // at most
  [[nodiscard]] bool begins_late() const { return first_ > 1; }

  std::uint64_t append(std::string_view record);  // throws StorageFailed
  [[nodiscard]] std::uint64_t durable() const { return durable_; }

  // As released() and obsolete() of core/base/machine.hpp say it.
  void release(std::uint64_t below);
  void release_oldest(std::uint64_t count);
  [[nodiscard]] bool releases() const;  // otherwise neither deletes anything

  // As LogStore has them.
  [[nodiscard]] bool has_room() const;
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] std::uint64_t bytes_on_disk() const;
  // Of the records that were taken and appended.
  [[nodiscard]] std::uint64_t bytes_so_far() const { return bytes_; }

 private:
  friend class SharedLog;
  void open_own();
  [[nodiscard]] std::string read(LogStore& store, const storage::RecordIndex::Run& run) const;

  SharedLog& log_;
  const storage::MachineId id_;
  const StorageOptions own_options_;
  std::vector<storage::RecordIndex::Run> runs_, own_runs_;  // of the recovered records
  std::uint64_t first_ = 1, before_ = 0;  // numbers of the first and the last of those
  std::uint64_t appended_ = 0, durable_ = 0, bytes_ = 0;

  std::mutex mutex_;               // for changing own_, and for prepare() to read it
  std::shared_ptr<LogStore> own_;  // of format 1
  std::uint64_t own_records_ = 0;
  std::atomic<bool> deletes_own_ = false;
};

class SharedLog {
 public:
  // What goes down together, and what is read for being copied.
  struct Batch {
    std::vector<std::pair<LogStore*, LogStore::Batch>> writes;  // in this order
    std::vector<std::uint64_t> appended;                        // of each machine
    std::optional<storage::Needed> needed;                      // is among it
    std::uint64_t position = 0, bytes = 0, end = 0;             // of the stretches to read
    std::optional<std::string> frames;
  };

  // Throws StorageFailed, as open() does.
  SharedLog(Files& files, StorageOptions options, Log& log);

  // Each once, before the first take() and prepare(). `own`: of its log of format 1. The records of
  // a machine that is not opened stay on the disk, and take no memory.
  MachineLog& open(storage::MachineId machine = storage::first_machine, StorageOptions own = {});
  [[nodiscard]] const LogStore& segments() const { return store_; }

  void begin_format_2();  // for good; again does nothing
  [[nodiscard]] bool is_format_2() const { return format_2_; }

  // The next batch makes all releases durable, even if they free no segment.
  void record_releases() { needed_due_ = format_2_; }

  // The three, in turn, while there is. write() syncs; it and written() throw StorageFailed.
  [[nodiscard]] bool has_work() const;
  [[nodiscard]] Batch take();
  void write(Batch& batch);
  void written(const Batch& batch);

  void prepare(const std::function<void()>& meanwhile = nullptr);  // as LogStore's

  // As LogStore's, less the room for what has to be copied.
  [[nodiscard]] std::uint64_t usable_bytes(std::uint64_t capacity) const;
  // What is left is kept for making the log shorter: machines find it full.
  void set_short_of_room(bool is) { short_of_room_ = is; }
  // Before it comes to that: more is copied to free a byte.
  void set_eager(bool is);

 private:
  friend class MachineLog;
  void append(const storage::Tagged& record);
  void put(const storage::Tagged& record, std::string_view bytes);
  void release(MachineLog& machine, std::uint64_t first);
  void plan();
  void move_tail();
  // Removes the first of these frames, which has this number in `store`. Throws LogDamaged.
  storage::Tagged take_frame(const LogStore& store, std::string_view& frames,
                             std::uint64_t number) const;
  void copy_forward(const Batch& batch);
  [[nodiscard]] bool copies() const;

  Files& files_;
  Log& log_;
  const StorageOptions options_;
  std::optional<storage::RecordIndex> found_;  // until the first take()
  LogStore store_;
  storage::Needed needed_;
  storage::Usage usage_;
  std::deque<MachineLog> machines_;
  std::atomic<bool> format_2_;
  storage::Usage::Plan plan_;
  std::uint64_t goal_ = 0;   // for the tail: the beginning of the segment in which the plan ends
  bool needed_due_ = false;  // to be written
  bool reading_ = false;     // the oldest stretches, by the batch that is out
  bool short_of_room_ = false, eager_ = false;
  std::atomic<bool> short_of_files_ = false;  // until the next prepare()
  std::uint64_t fresh_bytes_ = 0;             // that machines appended since the last take()
  std::string buffer_;
};

}  // namespace lockstep::net
