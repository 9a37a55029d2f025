#include "core/groups/subscriptions.hpp"

#include <algorithm>

namespace lockstep::groups {

void Subscriptions::add(Asker asker, const Subscribe& call, Instant until, const State& state,
                        Out& out) {
  Subscription fresh{call, until, call.after};
  if (const auto earlier = all_.find(asker); earlier != all_.end()) {
    wake(asker);
    const Subscription& old = earlier->second;
    if (old.call.range == call.range && old.call.after == call.after) {
      if (call.waits) return;  // a late copy of the first attempt
      fresh.quiet = old.quiet;
    }
    remove(asker);
  }
  all_.emplace(asker, std::move(fresh));
  by_length_and_prefix_[call.prefix.size()][call.prefix].insert(asker);
  awake_.insert(asker);
  examine(asker, false, state, out);
}

void Subscriptions::remove(Asker asker) {
  const std::string& prefix = all_.at(asker).call.prefix;
  auto& by_prefix = by_length_and_prefix_.at(prefix.size());
  by_prefix.at(prefix).erase(asker);
  if (by_prefix.at(prefix).empty()) by_prefix.erase(prefix);
  if (by_prefix.empty()) by_length_and_prefix_.erase(prefix.size());
  awake_.erase(asker);
  all_.erase(asker);
}

void Subscriptions::wake(Asker asker) {
  if (!awake_.insert(asker).second) return;
  kv::Revision& quiet = all_.at(asker).quiet;
  quiet = std::max(quiet, revision_);
}

void Subscriptions::wake_for(std::string_view key) {
  for (const auto& [length, by_prefix] : by_length_and_prefix_) {
    if (length > key.size()) return;
    const auto found = by_prefix.find(key.substr(0, length));
    if (found == by_prefix.end()) continue;
    for (const Asker& asker : found->second) wake(asker);
  }
}

void Subscriptions::update(raft::LogIndex applied, const State& state, Out& out) {
  if (std::exchange(applied_, applied) == applied) return;
  const Tables& tables = state.shards().tables();
  const Feed& feed = state.feed();
  if (tables.holdings != holdings_ || revision_ < feed.horizon()) {
    holdings_ = tables.holdings;
    for (const auto& one : all_) wake(one.first);
  } else if (!empty()) {
    for (auto change = feed.after(revision_); change != feed.end(); ++change) wake_for(change->key);
    // The write of a locked key may get a revision that the group has already passed.
    for (const auto& lock : tables.belongings.locks) wake_for(lock.first);
  }
  revision_ = tables.revision;
  for (auto next = awake_.begin(); next != awake_.end();) examine(*next++, false, state, out);
}

void Subscriptions::expire(std::optional<Instant> now, const State& state, Out& out) {
  raising_to_ = {};
  for (auto next = all_.begin(); next != all_.end();) {
    const auto& [asker, one] = *next++;
    if (now && *now < one.until) continue;
    wake(asker);
    examine(asker, true, state, out);
  }
}

void Subscriptions::examine(Asker asker, bool must_answer, const State& state, Out& out) {
  const auto answer = [&](Outcome outcome) {
    out.answers.emplace_back(asker, std::move(outcome));
    remove(asker);
  };
  Subscription& one = all_.at(asker);
  const Subscribe& call = one.call;
  const Shards& shards = state.shards();
  if (!shards.serves(call.range.from)) return answer(last_answer(one, state));
  if (call.floor > std::max(revision_, raising_to_)) {
    raising_to_ = call.floor;
    out.raise = Raise{call.range.from, call.floor};
  }
  const KeyRange part = shards.served_part(call.range);
  // One large value can concern many calls. The rest of them ask again, at their callers' pace.
  if (out.bytes > 8 * kv::page_bytes)
    return answer(Scanned{group_, part.to, revision_, kv::Followed{one.quiet}});
  const std::optional<kv::Revision> lock = shards.oldest_lock(part);
  kv::Result result = state.feed().follow(part, one.quiet, lock.value_or(revision_));
  const auto* const followed = std::get_if<kv::Followed>(&result);
  if (followed != nullptr && followed->changes.empty() && part == call.range) {
    one.quiet = followed->upto;
    const bool is_stuck = one.quiet == call.after && (lock || one.quiet < call.floor);
    if (must_answer && is_stuck) return answer(Later{Delay::busy});
    if (!must_answer && (call.waits || is_stuck || one.quiet < call.floor)) {
      if (call.waits && !lock) awake_.erase(asker);
      return;
    }
  }
  if (followed != nullptr) {
    for (const kv::Change& change : followed->changes) out.bytes += kv::size_of(change);
  }
  answer(Scanned{group_, part.to, revision_, std::move(result)});
}

// The next owner inherits only the newest changes, so the caller is first brought up to date.
Outcome Subscriptions::last_answer(const Subscription& one, const State& state) const {
  const KeyRange& range = one.call.range;
  const KeyRange moved = holdings_.around(range.from);
  const KeyRange part{range.from, range.ends_by(moved.to) ? range.to : moved.to};
  if (holdings_.at(range.from).stage == Stage::frozen) {
    // The group's own revision may be past the one at which the next owner continues.
    kv::Revision upto = one.quiet;
    for (auto change = state.feed().after(upto); change != state.feed().end(); ++change) {
      if (moved.has(change->key)) upto = change->revision;
    }
    upto = std::min(upto, state.shards().oldest_lock(part).value_or(upto));
    if (upto > one.call.after)
      return Scanned{group_, part.to, revision_, state.feed().follow(part, one.quiet, upto)};
  }
  return state.look(Scan{range, {}, AskRevision{}}, 0);  // the refusal
}

}  // namespace lockstep::groups
