#include "core/groups/page_reader.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::groups {
namespace {

constexpr std::uint32_t most_page_repeats = 10;

bool reaches_end(const Scanned& scanned, const KeyRange& range) {
  return scanned.to == range.to || range.ends_by(scanned.to);
}

std::uint64_t listed_bytes(const kv::Item& item) { return item.key.size() + item.value.size(); }

}  // namespace

PageReader::PageReader(KeyRange range, kv::Detail detail, std::uint32_t limit)
    : range_(std::move(range)),
      detail_(detail),
      limit_(limit),
      fetched_(detail),
      wanted_(limit),
      unread_(range_.from) {
  check(limit > 0, "a page has room for a key");
}

Call PageReader::call() const {
  if (phase_ == Phase::read) {
    const auto missing = static_cast<std::uint32_t>(wanted_ - count_);
    return Scan{{unread_.value(), range_.to}, {}, kv::Range{{}, fetched_, {}, missing}};
  }
  if (phase_ == Phase::catch_up)
    return Subscribe{parts_[caught_up_].range, {}, parts_[caught_up_].revision, position_};
  const kv::Revision floor = phase_ == Phase::raise_rest ? position_ : kv::Revision{};
  return Scan{{cursor_, range_.to}, floor, AskRevision{}};
}

PageReader::Step PageReader::next(Outcome outcome) {
  if (phase_ == Phase::raise_rest) {
    if (std::holds_alternative<Pending>(outcome)) return Call(Raise{cursor_, position_});
    if (std::holds_alternative<Done>(outcome)) return call();
  }
  auto* const scanned = std::get_if<Scanned>(&outcome);
  if (scanned == nullptr) return std::nullopt;
  if (phase_ == Phase::read) return read(std::move(*scanned));
  if (phase_ == Phase::catch_up) return follow(std::move(*scanned));
  return pass_rest(std::move(*scanned));
}

PageReader::Step PageReader::read(Scanned scanned) {
  auto* const page = std::get_if<kv::Page>(&scanned.result);
  if (page == nullptr) return std::nullopt;
  const bool is_last = reaches_end(scanned, range_);
  if (is_last && parts_.empty() && repeats_ == 0) {  // one group has it all
    if (detail_ == kv::Detail::count) page->items.clear();
    return std::move(scanned.result);
  }
  position_ = std::max(position_, scanned.revision);
  // A full page is read on only to learn whether more keys follow.
  if (count_ == wanted_ && page->count > 0) return visit_rest(Phase::survey_rest);

  const std::string to = page->more_after ? *page->more_after + '\0' : scanned.to;
  parts_.push_back({{std::exchange(unread_.value(), to), to}, scanned.revision});
  count_ += page->count;
  for (kv::Item& item : page->items) {
    bytes_ += listed_bytes(item);
    items_.push_back(std::move(item));
  }
  if (is_last && !page->more_after) {
    unread_.reset();
    return catch_up();
  }
  is_cut_ = detail_ != kv::Detail::count &&
            (bytes_ > kv::page_bytes || (page->more_after && count_ < wanted_));
  if (is_cut_ || (page->more_after && count_ == wanted_)) return visit_rest(Phase::survey_rest);
  return call();
}

PageReader::Step PageReader::visit_rest(Phase phase) {
  phase_ = phase;
  cursor_ = unread_.value();
  lowest_in_rest_ = kv::Revision(~std::uint64_t{0});
  return call();
}

PageReader::Step PageReader::pass_rest(Scanned scanned) {
  lowest_in_rest_ = std::min(lowest_in_rest_, scanned.revision);
  if (phase_ == Phase::survey_rest) position_ = std::max(position_, scanned.revision);
  if (reaches_end(scanned, range_))
    return phase_ == Phase::survey_rest ? catch_up() : Step(result());
  cursor_ = std::move(scanned.to);
  return call();
}

PageReader::Step PageReader::catch_up() {
  phase_ = Phase::catch_up;
  while (caught_up_ < parts_.size() && parts_[caught_up_].revision == position_) ++caught_up_;
  if (caught_up_ < parts_.size()) return call();
  merge_changes();
  if (!unread_) return result();
  if (count_ < limit_ && (!is_cut_ || count_ == 0)) {
    wanted_ = 2 * wanted_ + 16;
    return read_again();
  }
  return lowest_in_rest_ < position_ ? visit_rest(Phase::raise_rest) : Step(result());
}

PageReader::Step PageReader::follow(Scanned scanned) {
  auto* const followed = std::get_if<kv::Followed>(&scanned.result);
  if (followed == nullptr) return restart();  // the feed no longer has the changes
  for (kv::Change& change : followed->changes) {
    if (change.revision > position_) break;
    if (fetched_ == kv::Detail::count) {
      fetched_ = kv::Detail::keys;
      return restart();
    }
    apply(std::move(change));
  }
  Part& part = parts_[caught_up_];
  const kv::Revision before = std::exchange(part.revision, std::min(followed->upto, position_));
  if (!reaches_end(scanned, part.range)) {  // some of its keys have moved
    Part moved{{scanned.to, std::exchange(part.range.to, scanned.to)}, before};
    parts_.push_back(std::move(moved));
  }
  return catch_up();
}

PageReader::Step PageReader::restart() {
  unread_ = range_.from;
  parts_.clear();
  items_.clear();
  changed_.clear();
  count_ = bytes_ = 0;
  return read_again();
}

PageReader::Step PageReader::read_again() {
  if (++repeats_ > most_page_repeats) return std::nullopt;
  phase_ = Phase::read;
  caught_up_ = 0;
  return call();
}

void PageReader::apply(kv::Change change) {
  const auto [place, is_first] = changed_.try_emplace(change.key);
  kv::Item& item = place->second;
  if (change.what != kv::Happened::append) {
    item = {{}, {}, {}, change.lease};
    if (change.what != kv::Happened::put) return;
  } else if (is_first) {
    const auto old = std::partition_point(
        items_.begin(), items_.end(), [&](const kv::Item& one) { return one.key < change.key; });
    if (old != items_.end() && old->key == change.key) item = *old;
  }
  item.key = std::move(change.key);
  item.revision = change.revision;
  if (fetched_ == kv::Detail::values) item.value += change.value;
}

void PageReader::merge_changes() {
  if (changed_.empty()) return;
  std::erase_if(items_, [this](const kv::Item& one) { return changed_.contains(one.key); });
  const auto unchanged = std::ssize(items_);
  for (auto& [key, item] : std::exchange(changed_, {})) {
    if (item.revision != kv::Revision{}) items_.push_back(std::move(item));
  }
  std::inplace_merge(items_.begin(), items_.begin() + unchanged, items_.end(),
                     [](const kv::Item& a, const kv::Item& b) { return a.key < b.key; });
  count_ = items_.size();
  bytes_ = 0;
  for (const kv::Item& item : items_) bytes_ += listed_bytes(item);
}

kv::Result PageReader::result() {
  std::size_t kept = 0;
  for (std::uint64_t bytes = 0; kept < items_.size() && kept < limit_; ++kept) {
    if (detail_ != kv::Detail::count) bytes += listed_bytes(items_[kept]);
    if (kept > 0 && bytes > kv::page_bytes) break;
  }
  kv::Page page{position_, {}, fetched_ == kv::Detail::count ? count_ : kept};
  if (unread_ || kept < items_.size()) page.more_after = items_.at(kept - 1).key;
  items_.resize(detail_ == kv::Detail::count ? 0 : kept);
  page.items = std::move(items_);
  return page;
}

}  // namespace lockstep::groups
