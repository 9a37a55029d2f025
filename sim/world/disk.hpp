// Disk of one node: records go down in order, one sync at a time; what waits goes down together
// with the next one. A crash loses what is not down. A disk that lies says "durable" at once and
// keeps the rest of the behaviour.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/world/modelled_size.hpp"
#include "sim/world/record_log.hpp"

namespace lockstep::sim {

// What it does wrong, looked at whenever a sync begins or ends.
struct DiskFaults {
  std::optional<Duration> latency;  // of each sync, in place of the scenario's
  bool stalls = false;              // no sync ends …
  std::optional<RecordSeq> waits;   // … and this one waits for that
  bool full = false;                // what needs room is turned away
  bool fails = false;               // the next sync does not end well
  bool misdirects = false;          // the next write lands elsewhere
};

template <class Record>
class NodeDisk {
 public:
  // Takes the records. True when a sync must begin.
  bool write(std::vector<Record>&& records) {
    issued_ = RecordSeq(issued_.value() + records.size());
    if (waiting_.empty()) {
      waiting_.swap(records);
    } else {
      waiting_.insert(waiting_.end(), std::make_move_iterator(records.begin()),
                      std::make_move_iterator(records.end()));
    }
    if (in_sync_ > 0) return false;
    in_sync_ = waiting_.size();
    return true;
  }
  [[nodiscard]] RecordSeq issued() const { return issued_; }
  // The size of the records that the running sync takes. Without a checker, that of their encoding.
  template <class Watch = std::nullptr_t>
  [[nodiscard]] std::uint64_t bytes_in_sync(Watch&& watch = nullptr) const {
    std::uint64_t bytes = 0;
    std::string encoded;
    for (std::size_t i = 0; i < in_sync_; ++i) {
      encoded.clear();
      wire::encode(waiting_[i], encoded);
      bytes += modelled_size(watch, waiting_[i], encoded.size());
    }
    return bytes;
  }
  [[nodiscard]] const std::vector<Record>& unsynced() const { return waiting_; }
  [[nodiscard]] bool busy() const { return in_sync_ > 0; }

  // A sync that began when `upto` was the last record issued has ended. True when another must
  // begin.
  bool synced(RecordSeq upto) {
    const std::size_t count = end_sync(upto);
    log_.append(waiting_.begin(), count);
    return next_sync(count);
  }
  // The same, but what it wrote landed elsewhere; `hit` says whether there was an elsewhere.
  bool misdirected(RecordSeq upto, Random& random, bool& hit) {
    const std::size_t count = end_sync(upto);
    hit = log_.append_elsewhere(waiting_.begin(), count, random);
    damaged_ = damaged_ || hit;
    return next_sync(count);
  }

  // Starts over for the next incarnation. True when records were lost.
  bool crash() {
    const bool lost = !waiting_.empty();
    waiting_.clear();
    issued_ = down_ = RecordSeq();
    in_sync_ = 0;
    return lost;
  }
  // The same, but of the sync under way a part is there.
  bool crash_torn(Random& random) {
    log_.append_torn(waiting_.begin(), in_sync_, random);
    return crash();
  }

  // Flips a bit in what is down. False when there is nothing whose damage would be noticed.
  bool flip(Random& random) {
    const bool hit = log_.flip(random);
    damaged_ = damaged_ || hit;
    return hit;
  }

  // REQUIRES, as for all below: crashed, or nothing written yet.
  bool flip_last(Random& random) {
    if (damaged_) return false;
    return damaged_ = log_.flip_last(random);
  }
  // Returns how many records were lost. Released records stay, because those that replaced them may
  // be among the lost ones.
  std::size_t lose_tail(std::size_t most) {
    const std::size_t deleted = std::max(gone_, freed_);
    const std::size_t lost = log_.lose_tail(most, deleted - freed_);
    if (lost > 0) released_ = deleted;
    return lost;
  }
  void wipe() {
    log_ = {};
    found_ = gone_ = released_ = freed_ = 0;
    damaged_ = false;
    ++wiped_;
  }
  [[nodiscard]] std::uint32_t wiped() const { return wiped_; }  // how often
  void preload(std::vector<Record> records) {
    log_ = {};
    log_.append(records.begin(), records.size());
  }
  // What a start finds. Released records go as a real log's do, whole segments at a time: some are
  // there again.
  [[nodiscard]] typename RecordLog<Record>::Recovered recover() {
    auto found = log_.recover();
    found_ = freed_ + found.records.size();
    gone_ = std::min(found_, std::max(gone_, released_ / segment * segment));
    return without_gone(std::move(found));
  }
  // The same, but any prefix of the released records may be gone. Half of the starts find none of
  // them. A record that one start has lacked never comes back.
  [[nodiscard]] typename RecordLog<Record>::Recovered recover(Random random) {
    auto found = log_.recover();
    found_ = freed_ + found.records.size();
    released_ = std::min(released_, found_);
    gone_ = std::min(found_, std::max(gone_, freed_));
    const std::uint64_t eighth = random.below(8);
    if (eighth < 4) {
      gone_ = released_;
    } else if (eighth < 7) {
      gone_ += random.below(released_ - gone_ + 1);
    }
    return without_gone(std::move(found));
  }
  // The released records that the last start found, or that were written since.
  [[nodiscard]] std::size_t deletable() const { return released_ - std::min(released_, gone_); }
  // Records below this one, of this incarnation, and all of earlier ones are needed no more; 0:
  // nothing is released.
  void release(RecordSeq below) {
    if (below != RecordSeq()) released_ = std::max(released_, found_ + below.value() - 1);
  }
  // So many, from the first that the last start found.
  void release_oldest(std::size_t count) { released_ = std::max(released_, gone_ + count); }
  // Frees the records that no start will find again, once there are more than `limit` of them. A
  // damaged disk keeps everything, so that the next start notices the damage.
  void free_released(std::size_t limit) {
    const std::size_t durable = found_ + down_.value(), first = released_ / segment * segment;
    if (first <= freed_ + limit || damaged_ || first > durable) return;
    if (durable - first > log_.unframed()) return;
    log_.keep_last(durable - first);
    freed_ = first;
  }
  [[nodiscard]] const std::string& bytes() { return log_.image().bytes(); }

  DiskFaults faults;

 private:
  [[nodiscard]] auto without_gone(typename RecordLog<Record>::Recovered found) const {
    found.records.erase(found.records.begin(),
                        found.records.begin() + static_cast<std::ptrdiff_t>(gone_ - freed_));
    return found;
  }
  std::size_t end_sync(RecordSeq upto) {
    const std::size_t count = upto.value() - down_.value();
    down_ = upto;
    return count;
  }
  bool next_sync(std::size_t count) {
    waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
    in_sync_ = waiting_.size();
    return in_sync_ > 0;
  }

  RecordLog<Record> log_;                    // what is down
  static constexpr std::size_t segment = 8;  // records
  std::size_t found_ = 0;                    // at the last start, those that are gone included
  std::size_t gone_ = 0;                     // of those
  std::size_t released_ = 0;                 // of all records
  std::uint32_t wiped_ = 0;
  std::vector<Record> waiting_;
  std::size_t in_sync_ = 0;  // of those that wait, how many the running sync takes
  RecordSeq issued_, down_;
  std::size_t freed_ = 0;  // the records before the first one in log_; at most released_
  bool damaged_ = false;
};

}  // namespace lockstep::sim
