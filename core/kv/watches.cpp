#include "core/kv/watches.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::kv {

void Watches::add(WatchId id, Span span, Revision after) {
  ++groups_for(span)[span.key].size;
  if (span.is_prefix) ++lengths_[span.key.size()];
  check(watches_.emplace(id, Watch{std::move(span), after}).second, "a watch has an id of its own");
}

void Watches::remove(WatchId id) {
  const Span& span = watches_.at(id).span;
  Group& group = groups_for(span).at(span.key);
  group.idle.erase(id);
  if (--group.size == 0) groups_for(span).erase(span.key);
  if (span.is_prefix && --lengths_.at(span.key.size()) == 0) lengths_.erase(span.key.size());
  watches_.erase(id);
}

Revision Watches::position(WatchId id) const {
  const Watch& watch = watches_.at(id);
  return watch.is_due ? watch.after : std::max(watch.after, noticed_);
}

void Watches::wake(Group& group, Revision quiet_upto, std::vector<WatchId>& due) {
  for (const WatchId id : group.idle) {
    Watch& watch = watches_.at(id);
    watch.after = std::max(watch.after, quiet_upto);
    watch.is_due = true;
    due.push_back(id);
  }
  group.idle.clear();
}

std::vector<WatchId> Watches::notice(const Feed& feed, Revision applied) {
  std::vector<WatchId> due;
  const Revision before = std::exchange(noticed_, applied);
  if (watches_.empty() || before == applied) return due;
  if (before < feed.horizon()) {  // what is forgotten may have been anybody's
    for (Groups* groups : {&keys_, &prefixes_}) {
      for (auto& one : *groups) wake(one.second, before, due);
    }
    return due;
  }
  for (auto change = feed.after(before); change != feed.end(); ++change) {
    const auto wake_in = [&](Groups& groups, std::string_view key) {
      if (const auto found = groups.find(key); found != groups.end())
        wake(found->second, Revision(change->revision.value() - 1), due);
    };
    const std::string_view key = change->key;
    wake_in(keys_, key);
    for (auto length = lengths_.begin(); length != lengths_.end() && length->first <= key.size();
         ++length)
      wake_in(prefixes_, key.substr(0, length->first));
  }
  return due;
}

Watches::Next Watches::next(WatchId id, const Feed& feed, std::vector<const Change*>& changes) {
  Watch& watch = watches_.at(id);
  changes.clear();
  if (!watch.is_due) return Next::nothing;
  if (feed.is_too_old(watch.span, watch.after)) return Next::too_old;
  for (auto change = feed.after(watch.after); change != feed.end(); ++change) {
    if (!changes.empty() && change->revision != watch.after) break;
    watch.after = change->revision;
    if (watch.span.has(change->key)) changes.push_back(&*change);
  }
  if (!changes.empty()) return Next::changes;
  watch.is_due = false;
  groups_for(watch.span).at(watch.span.key).idle.insert(id);
  return Next::nothing;
}

}  // namespace lockstep::kv
