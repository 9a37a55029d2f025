#include "core/lamport/retention.hpp"

namespace lockstep::lamport {

bool Retention::date(Instant now, const Counts& held) {
  constexpr std::int64_t steps = 32;
  if (keep_for_ <= Duration() || held.empty()) return false;
  // A clock that was far ahead once must not keep messages until that day.
  while (!dates_.empty() && now < dates_.back().at) dates_.pop_back();
  if (!dates_.empty() && (now < dates_.back().at + keep_for_ / steps || dates_.back().held == held))
    return false;
  dates_.push_back({now, held});
  return true;
}

const Counts* Retention::expired(Instant now) {
  const auto is_over = [&](std::size_t place) {
    return keep_for_ > Duration() && place < dates_.size() && dates_[place].at + keep_for_ <= now;
  };
  while (is_over(1)) dates_.erase(dates_.begin());
  return is_over(0) ? &dates_.front().held : nullptr;
}

std::uint64_t Retention::written(const Record& record) {
  if (!limited_) return 0;
  ++records_;
  if (const auto* entry = std::get_if<Entry>(&record))
    entries_.push_back({records_, entry->stamp.node, entry->number});
  const auto* summary = std::get_if<Summary>(&record);
  if (summary == nullptr) return 0;
  while (!entries_.empty() &&
         entries_.front().number <= count_of(summary->dropped, entries_.front().stream))
    entries_.pop_front();
  return (entries_.empty() ? records_ : entries_.front().record) - 1;
}

}  // namespace lockstep::lamport
