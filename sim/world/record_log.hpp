// Durable records, as the bytes of a disk. Records are framed and checksummed only when the bytes
// are needed: at a start, which reads nothing else, or by a fault that changes them.
//
// Until then, small records wait in encoded form, which takes less memory. Large records wait as
// values, because they share their contents with the state machine.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/wire/codec.hpp"
#include "sim/world/disk_image.hpp"

namespace lockstep::sim {

template <class Record>
class RecordLog {
 public:
  using Iterator = typename std::vector<Record>::iterator;

  RecordLog() = default;
  // Of what is there already.
  explicit RecordLog(DiskImage found) : image_(std::move(found)) {}

  // The batch from `first` on is down.
  void append(Iterator first, std::size_t count) {
    if (count == 0) return;
    for (Iterator it = first; it != after(first, count); ++it) {
      if (!fresh_.empty() || packed_.size() > small_record * (packed_ends_.size() + 16)) {
        fresh_.push_back(std::move(*it));
      } else {
        wire::encode(*it, packed_);
        packed_ends_.push_back(packed_.size());
      }
    }
    batches_.push_back(count);
  }
  // A part of it is.
  void append_torn(Iterator first, std::size_t count, Random& random) {
    gather_behind_all(first, count);
    image_.land_torn(random);
  }
  // It is down, elsewhere if there is an elsewhere; says whether there was.
  bool append_elsewhere(Iterator first, std::size_t count, Random& random) {
    gather_behind_all(first, count);
    if (image_.land_elsewhere(random)) return true;
    image_.land();
    return false;
  }
  bool flip(Random& random) {
    write_out();
    return image_.flip(random);
  }

  bool flip_last(Random& random) {
    write_out();
    return image_.flip_last(random);
  }
  std::size_t lose_tail(std::size_t most, std::size_t kept) {
    write_out();
    return image_.lose_tail(most, kept);
  }

  // The number of records at the end of the log that are not yet framed.
  [[nodiscard]] std::size_t unframed() const { return packed_ends_.size() + fresh_.size(); }
  // Deletes all but the last `count` records. REQUIRES: count <= unframed().
  void keep_last(std::size_t count) {
    std::size_t excess = unframed() - count;
    const std::size_t packed = std::min(excess, packed_ends_.size());
    const std::size_t bytes = packed == 0 ? 0 : packed_ends_[packed - 1];
    packed_.erase(0, bytes);
    packed_ends_.erase(packed_ends_.begin(),
                       packed_ends_.begin() + static_cast<std::ptrdiff_t>(packed));
    for (std::size_t& end : packed_ends_) end -= bytes;
    fresh_.erase(fresh_.begin(), after(fresh_.begin(), excess - packed));
    for (std::size_t& batch : batches_) {
      const std::size_t deleted = std::min(batch, excess);
      batch -= deleted;
      excess -= deleted;
    }
    std::erase(batches_, std::size_t{0});
    image_ = {};
    read_.clear();
  }

  struct Recovered {
    std::vector<Record> records;
    std::string flaw;        // why they must not be used; empty where there is none
    bool torn_tail = false;  // a write that a crash had torn was cut
  };
  [[nodiscard]] Recovered recover() {
    write_out();
    Recovered found;
    read_.resize(image_.sound());
    const wire::LogEnd end = image_.recover([&](std::size_t at, const wire::LogRecord& record) {
      if (!wire::decode_into(record.bytes, read_.emplace_back()) && found.flaw.empty())
        found.flaw = "no record of this version at offset " + std::to_string(at);
    });
    if (end.damaged)
      found.flaw = "damaged at offset " + std::to_string(end.offset) + ": " + end.reason;
    if (!found.flaw.empty()) image_.doubt();
    found.torn_tail = !end.damaged && !end.reason.empty();
    found.records = read_;
    return found;
  }
  [[nodiscard]] const DiskImage& image() {
    write_out();
    return image_;
  }

 private:
  static Iterator after(Iterator first, std::size_t count) {
    return first + static_cast<std::ptrdiff_t>(count);
  }
  void gather(Iterator first, std::size_t count) {
    for (Iterator it = first; it != after(first, count); ++it) {
      encoded_.clear();
      wire::encode(*it, encoded_);
      image_.gather(encoded_);
    }
  }
  void gather_behind_all(Iterator first, std::size_t count) {
    write_out();
    gather(first, count);
  }
  void write_out() {
    Iterator next = fresh_.begin();
    auto end = packed_ends_.begin();
    std::size_t begin = 0;
    for (std::size_t count : batches_) {
      for (; count > 0 && end != packed_ends_.end(); --count, begin = *end++)
        image_.gather(std::string_view(packed_).substr(begin, *end - begin));
      gather(next, count);
      image_.land();
      next = after(next, count);
    }
    packed_.clear();
    packed_ends_.clear();
    fresh_.clear();
    batches_.clear();
  }

  static constexpr std::size_t small_record = 128;  // bytes, on average

  DiskImage image_;
  std::vector<Record> read_;   // at the last start; of these, the sound ones are not read again
  std::string packed_;         // encoded records that are not yet in the image
  std::vector<std::size_t> packed_ends_;
  std::vector<Record> fresh_;         // the records after those
  std::vector<std::size_t> batches_;  // how many of these each sync wrote
  std::string encoded_;
};

}  // namespace lockstep::sim
