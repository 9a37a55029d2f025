#include "node/cmd/serve/record_store.hpp"

namespace lockstep::serve {
namespace {

// Precedes every record, so that none is empty or looks like one of the log's own markers.
constexpr char record_prefix = 'g';
// Small, because a write waits for the creation of the next segment.
constexpr std::uint64_t segment_bytes = 1 << 20;

}  // namespace

RecordStore::RecordStore(const std::string& directory, const std::string& cluster, NodeId node,
                         const std::vector<std::string>& initial, net::Log& log)
    : store_(net::real_files(),
             {.folder = directory,
              .cluster = cluster,
              .node = node,
              .segment_bytes = segment_bytes,
              .reserve_bytes = 0,
              .releases = true},
             log),
      recovered_(store_.take_recovered()),
      first_number_(store_.earlier_records() - recovered_.size() + 1) {
  for (std::string& record : recovered_) {
    if (!record.starts_with(record_prefix))
      throw net::LogForeign(directory + " was not written by a generic node; use another --data");
    record.erase(0, 1);
  }
  if (store_.earlier_records() > 0 || initial.empty()) return;
  for (const std::string& record : initial) append(record);
  store_.write(store_.take());
  recovered_ = initial;
  initial_records_ = initial.size();
}

void RecordStore::append(const std::string& record) { store_.append(record_prefix + record); }

void RecordStore::release(std::uint64_t count) {
  if (count > 0) store_.release_number(first_number_ + count);
}

bool RecordStore::begin_sync() {
  if (batch_ || !store_.has_waiting()) return false;
  batch_ = store_.take();
  return true;
}

RecordSeq RecordStore::finish_sync() {
  const RecordSeq durable(batch_->last - initial_records_);
  batch_.reset();
  return durable;
}

}  // namespace lockstep::serve
