// A state machine's records in the write-ahead log. All functions throw net::StorageFailed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "net/storage/log_store.hpp"

namespace lockstep::serve {

class RecordStore {
 public:
  // An empty log is first filled with `initial`.
  RecordStore(const std::string& directory, const std::string& cluster, NodeId node,
              const std::vector<std::string>& initial, net::Log& log);

  [[nodiscard]] std::vector<std::string> take_recovered() { return std::move(recovered_); }
  void append(const std::string& record);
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

 private:
  net::LogStore store_;
  std::vector<std::string> recovered_;
  std::uint64_t first_number_;         // of the first recovered record, over the life of the log
  std::uint64_t initial_records_ = 0;  // appended by the constructor
  std::optional<net::LogStore::Batch> batch_;
};

}  // namespace lockstep::serve
