#include "core/groups/feed.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::groups {
namespace {

auto first_above(auto& changes, kv::Revision revision) {
  return std::partition_point(changes.begin(), changes.end(), [revision](const kv::Change& one) {
    return one.revision <= revision;
  });
}

}  // namespace

std::uint64_t size_of(const kv::Change& change) {
  constexpr std::uint64_t around = 128;
  return around + change.key.size() + change.value.size();
}

void shorten(kv::Followed& followed) {
  std::uint64_t bytes = 0;
  for (const kv::Change& change : followed.changes) {
    bytes += size_of(change);
    if (bytes >= kv::page_bytes) followed.upto = std::min(followed.upto, change.revision);
  }
  followed.changes.erase(first_above(followed.changes, followed.upto), followed.changes.end());
}

void Feed::take_in(kv::Happened deletion) {
  inlet_.drain([&](kv::Change&& change) {
    if (change.what == kv::Happened::erase) change.what = deletion;
    bytes_ += size_of(change);
    newest_ = std::max(newest_, change.revision);
    const bool is_last = change.revision == newest_;
    const auto place = is_last ? changes_.end() : first_above(changes_, change.revision);
    changes_.insert(place, std::move(change));
  });
  forget_oldest();
}

void Feed::forget_oldest() {
  for (; bytes_ > limit_; changes_.pop_front()) {
    const kv::Change& oldest = changes_.front();
    bytes_ -= size_of(oldest);
    if (horizons_.at(oldest.key) < oldest.revision)
      horizons_.assign(horizons_.around(oldest.key), oldest.revision);
  }
}

void Feed::begin_after(kv::Revision revision) {
  changes_.clear();
  newest_ = {};
  bytes_ = 0;
  horizons_.assign({}, revision);
}

kv::Revision Feed::horizon_of(const KeyRange& range) const {
  kv::Revision highest;
  horizons_.each(range, [&](const KeyRange& /*part*/, kv::Revision horizon) {
    highest = std::max(highest, horizon);
  });
  return highest;
}

kv::Result Feed::follow(const KeyRange& range, kv::Revision after, kv::Revision upto) const {
  if (after < horizon_of(range)) return kv::Refused{kv::Why::too_old};
  kv::Followed followed{std::max(after, upto)};
  std::uint64_t bytes = 0;
  for (auto next = first_above(changes_, after);
       next != changes_.end() && next->revision <= followed.upto; ++next) {
    if (!range.has(next->key)) continue;
    followed.changes.push_back(*next);
    bytes += size_of(*next);
    if (bytes >= kv::page_bytes) followed.upto = next->revision;
  }
  return followed;
}

History Feed::history_of(const KeyRange& range, std::uint64_t bytes) const {
  History history{horizon_of(range), {}};
  std::uint64_t size = 0;
  for (auto next = changes_.rbegin(); next != changes_.rend() && next->revision > history.horizon;
       ++next) {
    if (!range.has(next->key)) continue;
    size += size_of(*next);
    if (size > bytes)
      history.horizon = next->revision;
    else
      history.changes.push_back(*next);
  }
  std::reverse(history.changes.begin(), history.changes.end());
  return history;
}

void Feed::inherit(const KeyRange& range, const History& history) {
  std::erase_if(changes_, [&](const kv::Change& one) { return range.has(one.key); });
  const auto added =
      changes_.insert(changes_.end(), history.changes.begin(), history.changes.end());
  std::inplace_merge(changes_.begin(), added, changes_.end(),
                     [](const auto& a, const auto& b) { return a.revision < b.revision; });
  if (!changes_.empty()) newest_ = changes_.back().revision;
  bytes_ = 0;
  for (const kv::Change& change : changes_) bytes_ += size_of(change);
  horizons_.assign(range, history.horizon);
  forget_oldest();
}

}  // namespace lockstep::groups
