#include "sim/world/disk_image.hpp"

#include <algorithm>
#include <optional>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::sim {
namespace {

// A frame with this many bytes of a record is continued by the next frame.
constexpr std::size_t continued_record_bytes = wire::largest_payload - wire::log_record_head;

}  // namespace

void DiskImage::gather(std::string_view record) {
  last_in_batch_ = batch_.size();
  for (std::size_t at = 0; at <= record.size(); at += continued_record_bytes) {
    const std::string_view part = record.substr(at, continued_record_bytes);
    chain_ = wire::append_log_record({salt, next_++, place_++, chain_, part}, scratch_, batch_);
  }
}

void DiskImage::put(std::size_t at, std::string_view piece) {
  if (bytes_.size() < at + piece.size()) bytes_.resize(at + piece.size());
  std::copy(piece.begin(), piece.end(), bytes_.begin() + static_cast<std::ptrdiff_t>(at));
}

void DiskImage::landed() {
  last_ = end_ + last_in_batch_;
  end_ += batch_.size();
  batch_.clear();
  place_ = 0;
}

void DiskImage::land() {
  put(end_, batch_);
  landed();
  astray_ = {};
}

void DiskImage::land_torn(Random& random) {
  const std::string_view batch = batch_;
  if (random.below(2) == 0) {
    put(end_, batch.substr(0, random.below(batch.size() + 1)));
  } else {
    for (std::size_t from = end_; from < end_ + batch.size();) {
      const std::size_t sector = (from / wire::sector_bytes + 1) * wire::sector_bytes;
      const std::size_t until = std::min(sector, end_ + batch.size());
      if (random.below(2) == 0) put(from, batch.substr(from - end_, until - from));
      from = until;
    }
  }
  const std::size_t last = last_;
  landed();
  last_ = last;  // what is torn shows of nothing before it that it was whole
}

bool DiskImage::land_elsewhere(Random& random) {
  if (end_ == 0) return false;
  doubt();
  const std::size_t at = random.below(end_);
  put(at, batch_);
  astray_ = {at, at + batch_.size()};
  bytes_.resize(std::max(bytes_.size(), end_ + batch_.size()));
  landed();
  return true;
}

bool DiskImage::flip(Random& random) {
  if (last_ == 0) return false;
  const std::size_t at = random.below(last_);
  if (at >= astray_.from && at < astray_.to) return false;
  doubt();
  char& byte = bytes_[at];
  byte = static_cast<char>(byte ^ static_cast<char>(1 << random.below(8)));
  return true;
}

wire::LogEnd DiskImage::recover(const wire::LogSink& sink) {
  check(batch_.empty(), "a disk is read when nothing is being written");
  const wire::LogStart start{sound_.end, salt, sound_.next, sound_.chain};
  std::size_t last = sound_.last;
  // The log before the first record of several frames, and before the one that is being joined.
  std::optional<Sound> before_long, before_unfinished;
  std::string joined;
  const wire::LogEnd end =
      wire::scan_log(bytes_, start, [&](std::size_t at, const wire::LogRecord& frame) {
        const bool continues = frame.bytes.size() == continued_record_bytes;
        if (!continues && !before_unfinished) return sink(last = at, frame);
        if (!before_unfinished) before_unfinished = Sound{at, last, frame.number, frame.chain};
        if (!before_long) before_long = before_unfinished;
        joined += frame.bytes;
        if (continues) return;
        wire::LogRecord record = frame;
        record.bytes = joined;
        sink(last = before_unfinished->end, record);
        before_unfinished.reset();
        joined.clear();
      });
  if (end.damaged) return end;
  const Sound whole = before_unfinished.value_or(Sound{end.offset, last, end.number, end.chain});
  bytes_.resize(whole.end);
  sound_ = before_long.value_or(whole);  // sound() needs one frame for each record
  end_ = whole.end;
  last_ = whole.last;
  next_ = whole.next;
  chain_ = whole.chain;
  return end;
}

}  // namespace lockstep::sim
