#include "node/cmd/serve/record_store.hpp"

#include <algorithm>

#include "core/wire/frame.hpp"
#include "core/wire/log_record.hpp"
#include "net/storage/segment.hpp"

namespace lockstep::serve {
namespace {

// The first byte of every entry, so that none is empty or looks like one of the log's own markers.
constexpr char whole_record = 'g', first_part = '<', middle_part = '-', last_part = '>';
constexpr std::size_t largest_whole_record = wire::largest_payload - wire::log_record_head - 1;
constexpr std::size_t record_part_bytes = 16 << 20;
// Small, because a write waits for the creation of the next segment.
constexpr std::uint64_t segment_bytes = 1 << 20;

}  // namespace

bool has_log(const std::string& directory) {
  const auto is_segment = [](const std::string& name) {
    return net::storage::segment_number(name).has_value();
  };
  try {
    return net::real_files().exists(directory) &&
           std::ranges::any_of(net::real_files().list(directory), is_segment);
  } catch (const net::FileError& error) {
    throw net::StorageFailed(std::string(error.what()) + "; check --data and its permissions");
  }
}

RecordStore::RecordStore(const std::string& directory, const std::string& cluster, NodeId node,
                         const std::vector<std::string>& initial, net::Log& log)
    : had_log_(has_log(directory)),
      store_(net::real_files(),
             {.folder = directory,
              .cluster = cluster,
              .node = node,
              .segment_bytes = segment_bytes,
              .reserve_bytes = 0,
              .releases = true},
             log),
      recovered_(store_.take_recovered()),
      first_number_(store_.earlier_records() - recovered_.size() + 1),
      entries_(recovered_.size()) {
  join_entries(directory);
  if (store_.earlier_records() == 0 && !initial.empty()) {
    for (const std::string& record : initial) append(record);
    store_.write(store_.take());
    recovered_ = initial;
  }
  records_at_start_ = records_;
}

// A record lacks its last parts after a crash, and its first parts after a release.
void RecordStore::join_entries(const std::string& directory) {
  std::optional<std::string> unfinished;
  for (std::size_t i = 0; i < recovered_.size(); ++i) {
    std::string entry = std::move(recovered_[i]);
    const char kind = entry[0];
    entry.erase(0, 1);
    if (kind == whole_record || kind == first_part) {
      unfinished = std::move(entry);
    } else if (kind != middle_part && kind != last_part) {
      throw net::LogForeign(directory + " was not written by a generic node; use another --data");
    } else if (unfinished) {
      *unfinished += entry;
    }
    if (!unfinished || (kind != whole_record && kind != last_part)) continue;
    recovered_[records_] = *std::exchange(unfinished, std::nullopt);
    count_record(i + 1);
  }
  recovered_.resize(records_);
}

void RecordStore::count_record(std::uint64_t last_entry) {
  const std::uint64_t extra = last_entry - ++records_;
  if (extra != extra_entries_.rbegin()->second) extra_entries_[records_] = extra;
}

void RecordStore::append(std::string_view record) {
  const bool is_whole = record.size() <= largest_whole_record;
  for (char kind = is_whole ? whole_record : first_part;;) {
    const std::string_view part = is_whole ? record : record.substr(0, record_part_bytes);
    store_.append(std::string(1, kind).append(part));
    ++entries_;
    record.remove_prefix(part.size());
    if (record.empty()) break;
    kind = record.size() > record_part_bytes ? middle_part : last_part;
  }
  count_record(entries_);
}

void RecordStore::release(std::uint64_t count) {
  if (count == 0) return;
  const std::uint64_t extra = std::prev(extra_entries_.upper_bound(count))->second;
  store_.release_number(first_number_ + count + extra);
}

bool RecordStore::begin_sync() {
  if (batch_ || !store_.has_waiting()) return false;
  batch_ = store_.take();
  records_in_batch_ = records_;
  return true;
}

RecordSeq RecordStore::finish_sync() {
  batch_.reset();
  return RecordSeq(records_in_batch_ - records_at_start_);
}

}  // namespace lockstep::serve
