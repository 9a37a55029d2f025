#include "sim/world/disk_image.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::sim {
namespace {

// A frame with this many bytes of a record is continued by the next frame.
constexpr std::size_t continued_record_bytes = wire::largest_payload - wire::log_record_head;

// Whether the zeros in a frame could hide that the byte at `changed` is wrong. This does not ask
// the scanner, whose mistakes the fault is meant to find.
bool resembles_torn_write(std::string_view bytes, std::size_t begin, std::size_t end,
                          std::size_t changed) {
  constexpr std::size_t longest_short_frame = 4096;
  const auto is_unwritten = [&](std::size_t at) {
    return wire::all_zero(bytes.substr(at, wire::sector_bytes - at % wire::sector_bytes));
  };
  if (is_unwritten(changed)) return true;
  if (end - begin <= longest_short_frame) return false;
  const std::string_view frame = bytes.substr(begin, end - begin);
  return frame.front() == '\0' || is_unwritten(end - 1) ||
         frame.find(std::string(wire::sector_bytes, '\0')) != std::string_view::npos;
}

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

bool DiskImage::flip_last(Random& random) {
  const auto frame = wire::read_log_record(std::string_view(bytes_).substr(last_));
  const auto* const whole = std::get_if<wire::LogFrame>(&frame);
  if (whole == nullptr) return false;
  const std::size_t at = last_ + random.below(whole->size);
  const char before = bytes_[at];
  bytes_[at] = static_cast<char>(before ^ static_cast<char>(1 << random.below(8)));
  if (resembles_torn_write(bytes_, last_, last_ + whole->size, at)) {
    bytes_[at] = before;
    return false;
  }
  doubt();
  return true;
}

std::size_t DiskImage::lose_tail(std::size_t most, std::size_t kept) {
  if (most == 0) return 0;
  std::vector<std::size_t> starts;
  doubt();
  const bool is_damaged =
      recover([&](std::size_t at, const wire::LogRecord&) { starts.push_back(at); }).damaged;
  doubt();
  if (is_damaged || starts.size() <= kept) return 0;
  const std::size_t lost = std::min(most, starts.size() - kept);
  bytes_.resize(starts[starts.size() - lost]);
  (void)recover([](std::size_t, const wire::LogRecord&) {});  // finds the new end
  doubt();
  return lost;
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
