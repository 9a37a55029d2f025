// A state machine's records in the write-ahead log. All functions throw net::StorageFailed.
//
// A record may have any size. One that is too large for an entry of the log takes several entries,
// and is recovered only if all of them are there.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/storage/log_store.hpp"

namespace lockstep::serve {

[[nodiscard]] bool has_log(const std::string& directory);

class RecordStore {
 public:
  // An empty log is first filled with `initial`.
  RecordStore(const std::string& directory, const std::string& cluster, NodeId node,
              const std::vector<std::string>& initial, net::Log& log);

  [[nodiscard]] std::uint32_t salt() const { return store_.salt(); }
  // These two describe the directory before it was opened.
  [[nodiscard]] bool had_log() const { return had_log_; }
  [[nodiscard]] bool had_records() const { return store_.earlier_records() > 0; }

  [[nodiscard]] std::vector<std::string> take_recovered() { return std::move(recovered_); }
  void append(std::string_view record);
  // Allows the deletion of so many records, counted from the first recovered one.
  void release(std::uint64_t count);

  [[nodiscard]] bool has_unsynced() const { return batch_ || store_.has_waiting(); }
  // Takes the waiting records for one sync. Returns false if there are none, or if a sync has
  // already begun.
  [[nodiscard]] bool begin_sync();
  // Writes and syncs those records. Only this function may run on another thread.
  void write() { store_.write(*batch_); }
  // Returns the last record that is now durable.
  RecordSeq finish_sync();

  [[nodiscard]] std::uint64_t syncing_bytes() const { return batch_ ? batch_->bytes.size() : 0; }
  [[nodiscard]] std::uint64_t bytes_on_disk() const { return store_.bytes_on_disk(); }

 private:
  // Turns the entries in recovered_ into records.
  void join_entries(const std::string& directory);
  // Counts a record that ends with this entry, from 1 at the first recovered entry.
  void count_record(std::uint64_t last_entry);

  const bool had_log_;
  net::LogStore store_;
  std::vector<std::string> recovered_;
  std::uint64_t first_number_;  // of the first recovered entry, over the life of the log
  // These count from the first recovered entry.
  std::uint64_t entries_, records_ = 0, records_at_start_ = 0, records_in_batch_ = 0;
  // By a number of records: how many more entries they take. Has only the places of a change.
  std::map<std::uint64_t, std::uint64_t> extra_entries_{{0, 0}};
  std::optional<net::LogStore::Batch> batch_;
};

}  // namespace lockstep::serve
