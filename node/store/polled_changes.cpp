#include "node/store/polled_changes.hpp"

#include <algorithm>

#include "core/groups/feed.hpp"

namespace lockstep::node {
namespace {

constexpr Duration shortest_pause = milliseconds(2), longest_pause = milliseconds(100);
constexpr Duration between_questions = microseconds(250);
constexpr std::int64_t questions_at_once = 16;
constexpr std::uint64_t most_fetched = std::uint64_t{64} * 1024 * 1024;

}  // namespace

PolledChanges::PolledChanges(net::asio::io_context& io, Ask ask)
    : ask_(std::move(ask)), alarm_(io, [this](TimerEpoch /*any*/) { ask_next(); }) {}

void PolledChanges::present(const kv::Span& span, Present then) {
  ask_(kv::Range{span, kv::Detail::count, {}, 1},
       [next = std::move(then)](std::optional<kv::Result>&& result) {
         const auto* const page = result ? std::get_if<kv::Page>(&*result) : nullptr;
         next(page != nullptr ? std::optional(page->revision) : std::nullopt);
       });
}

void PolledChanges::add(kv::WatchId id, kv::Span span, kv::Revision after) {
  watches_.emplace(id, Watch{std::move(span), after});
}

void PolledChanges::remove(kv::WatchId id) {
  forget(id);
  if (const auto asks = watches_.at(id).asks) agenda_.erase({*asks, id});
  watches_.erase(id);
  std::erase(due_, id);
}

void PolledChanges::forget(kv::WatchId id) {
  Watch& watch = watches_.at(id);
  by_bytes_.erase({watch.bytes, id});
  bytes_ -= std::exchange(watch.bytes, 0);
  watch.fetched = {};
  watch.told = 0;
}

kv::Watches::Next PolledChanges::next(kv::WatchId id, std::vector<const kv::Change*>& changes) {
  Watch& watch = watches_.at(id);
  changes.clear();
  if (watch.is_too_old) return kv::Watches::Next::too_old;
  const std::vector<kv::Change>& all = watch.fetched.changes;
  if (watch.told < all.size()) {
    watch.after = all[watch.told].revision;
    for (; watch.told < all.size() && all[watch.told].revision == watch.after; ++watch.told)
      changes.push_back(&all[watch.told]);
    return kv::Watches::Next::changes;
  }
  watch.after = std::max(watch.after, watch.fetched.upto);
  forget(id);
  if (!watch.asks) plan(id);
  return kv::Watches::Next::nothing;
}

void PolledChanges::plan(kv::WatchId id) {
  Watch& watch = watches_.at(id);
  const Instant at = net::now() + watch.pause;
  watch.asks = at;
  agenda_.emplace(at, id);
  alarm_.set({}, std::max(agenda_.begin()->first, rests_until_));
}

void PolledChanges::ask_next() {
  const Instant now = net::now();
  rests_until_ = now;
  while (!agenda_.empty() && agenda_.begin()->first <= now &&
         rests_until_ < now + between_questions * questions_at_once) {
    const kv::WatchId id = agenda_.extract(agenda_.begin()).value().second;
    rests_until_ = rests_until_ + between_questions;
    const Watch& watch = watches_.at(id);
    ask_(kv::Follow{watch.span, watch.after}, [this, id](std::optional<kv::Result>&& result) {
      if (watches_.contains(id)) hear(id, std::move(result));
    });
  }
  if (!agenda_.empty()) alarm_.set({}, std::max(agenda_.begin()->first, rests_until_));
}

void PolledChanges::hear(kv::WatchId id, std::optional<kv::Result>&& result) {
  Watch& watch = watches_.at(id);
  auto* const followed = result ? std::get_if<kv::Followed>(&*result) : nullptr;
  watch.is_too_old = result && followed == nullptr;
  if (!watch.is_too_old && (followed == nullptr || followed->changes.empty())) {
    if (followed != nullptr) watch.after = followed->upto;
    watch.pause = std::clamp(watch.pause * 2, shortest_pause, longest_pause);
    return plan(id);
  }
  watch.asks.reset();
  watch.pause = {};
  due_.push_back(id);
  if (followed == nullptr) return;
  watch.fetched = std::move(*followed);
  for (const kv::Change& change : watch.fetched.changes) watch.bytes += groups::size_of(change);
  // They stay due, and fetch again when they are read.
  for (bytes_ += watch.bytes; bytes_ > most_fetched && !by_bytes_.empty();)
    forget(by_bytes_.rbegin()->second);
  by_bytes_.emplace(watch.bytes, id);
}

}  // namespace lockstep::node
