#include "sim/hosted/programs/disk/syncs.hpp"

#include <algorithm>

namespace lockstep::sim::programs {

std::uint64_t SyncQueue::begin(Instant now, FileTree::Sync scope, std::string label, bool fails) {
  scope = tree_.begin_sync(std::move(scope));
  if (fails) {
    // The pages of earlier syncs are already on their way.
    for (const Sync& earlier : running_) {
      if (earlier.event.kind == DiskEvent::Kind::sync_ended) tree_.end_sync(earlier.scope);
    }
    tree_.fail_sync(scope);
  }
  DiskEvent event{DiskEvent::Kind::sync_began, now, ++count_, std::move(label), scope.bytes};
  events_.push_back(event);
  event.kind = fails ? DiskEvent::Kind::sync_failed : DiskEvent::Kind::sync_ended;
  Sync& sync = running_.emplace_back(Sync{std::move(event), std::move(scope)});
  if (!stalled_) schedule(sync, now);
  advance(now);
  return count_;
}

void SyncQueue::schedule(Sync& sync, Instant now) {
  transfers_until_ = std::max(transfers_until_, now);
  if (settings_.transfer)
    transfers_until_ = transfers_until_ + settings_.transfer(sync.event.bytes);
  sync.end = transfers_until_ + (settings_.latency ? settings_.latency() : Duration());
}

std::optional<Instant> SyncQueue::end_of(std::uint64_t number) const {
  for (const Sync& sync : running_) {
    if (sync.event.sync == number) return sync.end;
  }
  return Instant();
}

std::optional<Instant> SyncQueue::next_end() const {
  std::optional<Instant> next;
  for (const Sync& sync : running_) {
    if (sync.end && (!next || *sync.end < *next)) next = sync.end;
  }
  return next;
}

void SyncQueue::advance(Instant now) {
  for (auto end = next_end(); end && *end <= now; end = next_end()) {
    const auto sync = std::find_if(running_.begin(), running_.end(),
                                   [&](const Sync& one) { return one.end == end; });
    if (sync->event.kind == DiskEvent::Kind::sync_ended) tree_.end_sync(sync->scope);
    sync->event.at = *end;
    events_.push_back(std::move(sync->event));
    running_.erase(sync);
  }
}

bool SyncQueue::set_stalled(Instant now, bool stalled) {
  stalled_ = stalled;
  bool resumed = false;
  for (Sync& sync : running_) {
    if (stalled || sync.end) continue;
    schedule(sync, std::max(now, sync.event.at));
    resumed = true;
  }
  return resumed;
}

void SyncQueue::abandon() {
  running_.clear();
  transfers_until_ = Instant();
}

}  // namespace lockstep::sim::programs
