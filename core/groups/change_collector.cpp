#include "core/groups/change_collector.hpp"

#include <algorithm>

namespace lockstep::groups {

Subscribe ChangeCollector::Collection::call_for(const Part& part) const {
  // A client may name any position. Groups are raised only to revisions that a group has reached.
  const kv::Revision floor = target > part.followed.upto ? target : kv::Revision{};
  return {part.range, request.follow.span.key, part.followed.upto, floor, waits};
}

// Without changes the position still follows the busiest group, or it would become too old there.
void ChangeCollector::Collection::choose_target() {
  if (!std::exchange(is_target_final, true)) {
    kv::Revision furthest;
    for (const auto& [from, part] : parts) {
      const kv::Followed& followed = part.followed;
      furthest = std::max(furthest, followed.upto);
      if (!followed.changes.empty()) target = std::max(target, followed.changes.back().revision);
    }
    if (target == kv::Revision{}) target = furthest;
  }
  for (const auto& [from, part] : parts) {
    if (part.bytes >= kv::page_bytes) target = std::min(target, part.followed.upto);
  }
}

kv::Followed ChangeCollector::Collection::take_changes() {
  kv::Followed all{parts.begin()->second.followed.upto};
  for (auto& [from, part] : parts) merge(all, std::move(part.followed));
  return all;
}

void ChangeCollector::begin(RequestId id, const AwaitChanges& request, const Routing& routing) {
  auto& parts = collections_.emplace(++last_, Collection{id, request}).first->second.parts;
  for (const KeyRange& range : routing.router.split_by_owner(range_of(request.follow.span)))
    subscribe(last_, parts[range.from] = {range, {request.follow.after}}, routing);
}

void ChangeCollector::subscribe(std::uint64_t number, const Part& part, const Routing& routing) {
  Collection& one = collections_.at(number);
  const Ticket ticket = routing.router.call(routing.now, one.call_for(part), routing.out);
  one.open.emplace(ticket, part.range.from);
  calls_.emplace(ticket, number);
}

std::optional<Answer<Reply>> ChangeCollector::end_call(Ticket ticket,
                                                       std::optional<Outcome> outcome,
                                                       const Routing& routing) {
  const std::uint64_t number = calls_.extract(ticket).mapped();
  Collection& one = collections_.at(number);
  Part& part = one.parts.at(one.open.extract(ticket).mapped());
  const kv::Serial serial = one.request.serial;
  auto* const scanned = outcome ? std::get_if<Scanned>(&*outcome) : nullptr;
  if (scanned == nullptr) return finish(number, kv::LeadershipLost{serial}, routing.router);
  auto* const followed = std::get_if<kv::Followed>(&scanned->result);
  if (followed == nullptr)
    return finish(number, kv::Completed{serial, scanned->result}, routing.router);

  if (std::exchange(one.waits, false)) {
    if (!followed->changes.empty()) one.target = followed->changes.back().revision;
    for (const auto& [other, from] : one.open)
      routing.router.replace(routing.now, other, one.call_for(one.parts.at(from)), routing.out);
  }
  if (!part.range.ends_by(scanned->to)) {
    const KeyRange rest{scanned->to, std::exchange(part.range.to, scanned->to)};
    subscribe(number, one.parts[rest.from] = {rest, {part.followed.upto}}, routing);
  }
  part.followed.upto = followed->upto;
  for (kv::Change& change : followed->changes) {
    part.bytes += kv::size_of(change);
    part.followed.changes.push_back(std::move(change));
  }
  if (!one.open.empty()) return std::nullopt;

  one.choose_target();
  for (const auto& [from, other] : one.parts) {
    if (other.followed.upto < one.target) subscribe(number, other, routing);
  }
  if (!one.open.empty()) return std::nullopt;
  return finish(number, kv::Completed{serial, one.take_changes()}, routing.router);
}

Answer<Reply> ChangeCollector::finish(std::uint64_t number, kv::Reply reply, Router& router) {
  const auto one = collections_.extract(number);
  for (const auto& [ticket, from] : one.mapped().open) {
    router.cancel(ticket);
    calls_.erase(ticket);
  }
  return {one.mapped().id, std::move(reply)};
}

}  // namespace lockstep::groups
