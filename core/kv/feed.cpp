#include "core/kv/feed.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::kv {
namespace {

std::uint64_t bytes_of_change(const Change& change) {
  return 128 + change.key.size() + change.value.size();
}

}  // namespace

void Feed::add(Change change) {
  bytes_ += bytes_of_change(change);
  changes_.push_back(std::move(change));
  while (bytes_ > limit_) {
    horizon_ = changes_.front().revision;
    bytes_ -= bytes_of_change(changes_.front());
    changes_.pop_front();
  }
}

void Feed::begin_after(Revision revision) {
  changes_.clear();
  bytes_ = 0;
  horizon_ = revision;
}

Feed::Changes::const_iterator Feed::after(Revision revision) const {
  return std::upper_bound(
      changes_.begin(), changes_.end(), revision,
      [](Revision wanted, const Change& change) { return wanted < change.revision; });
}

Result Feed::follow(const Follow& asked, Revision applied) const {
  if (asked.after < horizon_) return Refused{Why::too_old};
  Followed followed{std::max(asked.after, applied)};
  std::uint64_t bytes = 0;
  for (auto next = after(asked.after); next != end(); ++next) {
    if (!asked.span.has(next->key)) continue;
    if (bytes >= page_bytes && followed.changes.back().revision != next->revision) {
      followed.upto = followed.changes.back().revision;
      break;
    }
    bytes += bytes_of_change(*next);
    followed.changes.push_back(*next);
  }
  return followed;
}

}  // namespace lockstep::kv
