#include "core/kv/feed.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace lockstep::kv {
namespace {

auto first_above(auto& changes, Revision revision) {
  return std::partition_point(changes.begin(), changes.end(),
                              [revision](const Change& one) { return one.revision <= revision; });
}

bool is_earlier(const Change& a, const Change& b) { return a.revision < b.revision; }

}  // namespace

KeyRange range_of(const Span& span) {
  if (!span.is_prefix) return {span.key, span.key + '\0'};
  std::string to = span.key;
  while (to.ends_with('\xff')) to.pop_back();
  if (!to.empty()) to.back() = static_cast<char>(static_cast<unsigned char>(to.back()) + 1);
  return {span.key, std::move(to)};
}

std::uint64_t size_of(const Change& change) {
  constexpr std::uint64_t around = 128;
  return around + change.key.size() + change.value.size();
}

void shorten(Followed& followed) {
  std::uint64_t bytes = 0;
  for (const Change& change : followed.changes) {
    bytes += size_of(change);
    if (bytes >= page_bytes) followed.upto = std::min(followed.upto, change.revision);
  }
  followed.changes.erase(first_above(followed.changes, followed.upto), followed.changes.end());
}

void merge(Followed& into, Followed other) {
  std::vector<Change>& all = into.changes;
  const auto added = all.insert(all.end(), std::make_move_iterator(other.changes.begin()),
                                std::make_move_iterator(other.changes.end()));
  std::inplace_merge(all.begin(), added, all.end(), is_earlier);
  into.upto = std::min(into.upto, other.upto);
  shorten(into);
}

void Feed::add(Change change) {
  bytes_ += size_of(change);
  if (changes_.empty() || !is_earlier(change, changes_.back())) {
    changes_.push_back(std::move(change));
  } else {
    const auto place = after(change.revision);
    changes_.insert(place, std::move(change));
  }
  trim(limit_);
}

void Feed::trim(std::uint64_t bytes) {
  if (summary_ && bytes_ > bytes) summary_.reset();
  for (; bytes_ > bytes; changes_.pop_front()) {
    const Change& oldest = changes_.front();
    bytes_ -= size_of(oldest);
    const auto own = inherited_.starts.empty() ? std::nullopt : inherited_.at(oldest.key);
    if (!own) horizon_ = std::max(horizon_, oldest.revision);
    if (own && *own < oldest.revision)
      inherited_.assign(inherited_.around(oldest.key), oldest.revision);
  }
}

void Feed::begin_after(Revision revision) {
  changes_.clear();
  inherited_ = {};
  bytes_ = 0;
  horizon_ = revision;
  summary_.reset();
}

SavedDeletions Feed::deletions(std::uint64_t bytes) const {
  Revision since = highest_horizon({}, summary_ ? summary_->since : horizon_);
  std::map<std::string_view, Revision> latest;
  std::uint64_t used = 0;
  const auto note = [&](std::string_view key, Revision revision) {
    if (revision <= since) return;
    if (const auto known = latest.find(key); known != latest.end()) {
      known->second = std::max(known->second, revision);
    } else if (used += deletion_overhead + key.size(); used <= bytes) {
      latest.emplace(key, revision);
    } else {
      since = revision;
    }
  };
  for (auto change = changes_.rbegin(); change != changes_.rend(); ++change) {
    if (change->what == Happened::erase || change->what == Happened::expire)
      note(change->key, change->revision);
  }
  if (summary_) {
    std::set<std::pair<Revision, std::string_view>, std::greater<>> newest_first;
    for (const ChangeSummary::Entry& entry : summary_->entries) {
      if (entry.is_deletion) newest_first.emplace(entry.revision, entry.key);
    }
    for (const auto& [revision, key] : newest_first) note(key, revision);
  }
  return {since, {latest.begin(), latest.end()}};
}

void Feed::summarise(const SavedDeletions& deletions, const Stamps& stamps) {
  summary_ = summary_of(deletions, stamps, limit_);
  if (summary_->since >= horizon_) summary_.reset();
}

Revision Feed::highest_horizon(const KeyRange& range, Revision own) const {
  Revision highest;
  inherited_.each(range, [&](const KeyRange& /*part*/, std::optional<Revision> inherited) {
    highest = std::max(highest, inherited.value_or(own));
  });
  return highest;
}

// The summary may include deletions that happened while the snapshot was being written.
Revision Feed::horizon_of(const KeyRange& range) const {
  return highest_horizon(
      range, summary_ ? std::min(horizon_, summary_->unchanged_after(range)) : horizon_);
}

// The first comparison saves most callers the search through the summary.
bool Feed::is_too_old(const KeyRange& range, Revision position) const {
  return position < highest_horizon(range, horizon_) && position < horizon_of(range);
}

Feed::Changes::const_iterator Feed::after(Revision revision) const {
  return first_above(changes_, revision);
}

Result Feed::follow(const KeyRange& range, Revision position, Revision upto) const {
  if (is_too_old(range, position)) return Refused{Why::too_old};
  Followed followed{std::max(position, upto)};
  std::uint64_t bytes = 0;
  for (auto next = after(position); next != end() && next->revision <= followed.upto; ++next) {
    if (!range.has(next->key)) continue;
    if (bytes >= page_bytes && followed.changes.back().revision != next->revision) {
      followed.upto = followed.changes.back().revision;
      break;
    }
    bytes += size_of(*next);
    followed.changes.push_back(*next);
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
  std::erase_if(changes_, [&](const Change& one) { return range.has(one.key); });
  const auto added =
      changes_.insert(changes_.end(), history.changes.begin(), history.changes.end());
  std::inplace_merge(changes_.begin(), added, changes_.end(), is_earlier);
  bytes_ = 0;
  for (const Change& change : changes_) bytes_ += size_of(change);
  inherited_.assign(range, history.horizon);
  trim(limit_);
}

}  // namespace lockstep::kv
