#include "core/raft/log.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::raft {

std::size_t Log::count_agreeing(LogIndex prev, std::span<const Entry> entries) const {
  check(holds(prev), "entries are compared where the log reaches");
  std::size_t agreeing =
      std::min<std::uint64_t>(base_ > prev ? base_.value() - prev.value() : 0, entries.size());
  while (agreeing < entries.size()) {
    const LogIndex index(prev.value() + agreeing + 1);
    if (!holds(index) || entries_[slot(index)].term != entries[agreeing].term) break;
    ++agreeing;
  }
  return agreeing;
}

LogIndex Log::newest_not_above(LogIndex index, Term term) const {
  if (index < base_) return {};
  const auto end = entries_.begin() + static_cast<std::ptrdiff_t>(
                                          std::min(index, last_index()).value() - base_.value());
  const auto above = std::partition_point(entries_.begin(), end,
                                          [term](const Entry& e) { return e.term <= term; });
  if (above == entries_.begin() && base_term_ > term) return {};
  return LogIndex(base_.value() + static_cast<std::uint64_t>(above - entries_.begin()));
}

std::size_t Log::count_within(LogIndex after, std::size_t count, std::uint64_t bytes) const {
  check(count > 0 && after.value() + count <= last_index().value(), "a batch lies in the log");
  std::size_t within = 1;
  while (within < count && bytes_between(after, LogIndex(after.value() + within + 1)) <= bytes) {
    ++within;
  }
  return within;
}

LogIndex Log::oldest_within(LogIndex index, std::uint64_t bytes) const {
  check(base_ <= index && holds(index), "what is kept is in the log");
  const std::uint64_t end = end_of(last_index());
  const auto last = ends_.begin() + static_cast<std::ptrdiff_t>(index.value() - base_.value());
  const auto late = std::partition_point(ends_.begin(), last,
                                         [&](std::uint64_t until) { return end - until >= bytes; });
  return LogIndex(base_.value() + static_cast<std::uint64_t>(late - ends_.begin()));
}

void Log::append(Entry entry) {
  check(entry.term >= last_term(), "terms never fall along the log");
  last_term_ = entry.term;
  end_ += size_in_bytes(entry);
  ends_.push_back(end_);
  entries_.push_back(std::move(entry));
}

void Log::truncate_from(LogIndex from) {
  check(base_ < from && from <= last_index().next(), "a truncation starts in the log");
  last_term_ = term_at(from.previous());
  end_ = end_of(from.previous());
  entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(slot(from)), entries_.end());
  ends_.resize(entries_.size());
}

void Log::drop_until(LogIndex base) {
  check(base_ <= base && holds(base), "a log is dropped up to where it reaches");
  const auto count = static_cast<std::ptrdiff_t>(base.value() - base_.value());
  base_term_ = term_at(base);
  gone_ = end_of(base);
  std::vector<Entry> kept(std::make_move_iterator(entries_.begin() + count),
                          std::make_move_iterator(entries_.end()));
  entries_.erase(entries_.begin() + count, entries_.end());
  if (count > 0) dropped_ = std::move(entries_);
  entries_ = std::move(kept);
  ends_.erase(ends_.begin(), ends_.begin() + count);
  ends_.shrink_to_fit();
  base_ = base;
}

void Log::free_some() {
  constexpr std::size_t at_a_time = 1024;
  if (dropped_.size() > at_a_time)
    dropped_.resize(dropped_.size() - at_a_time);
  else
    dropped_ = std::vector<Entry>();
}

}  // namespace lockstep::raft
