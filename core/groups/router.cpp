#include "core/groups/router.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::groups {
namespace {

template <class... Kinds>
bool is_call_of(const Call& call) {
  return (std::holds_alternative<Kinds>(call) || ...);
}

// The calls between leaders, which may be carried out twice. A client tries another node itself.
bool is_relayable(const Call& call, std::uint32_t level) {
  if (const auto* read = std::get_if<ReadMap>(&call)) return read->is_fresh;
  if (is_call_of<Tick, ReadClock, AskUsage, Take, Recall, Drop>(call)) return true;
  return level >= raft::redundancy_level &&
         is_call_of<Prepare, Commit, Inquire, CheckFence, CheckLock, Lend, ReadPiece, Freeze,
                    Publish, Weigh, Place, AskPlace>(call);
}

}  // namespace

Router::Router(const Config& config, std::uint64_t seed)
    : attempt_timeout_(config.attempt_timeout()),
      patience_(config.patience()),
      heartbeat_(config.raft.heartbeat),
      random_(seed),
      // An answer to an earlier incarnation must not be taken for one to this.
      map_ticket_(random_.below(std::uint64_t{1} << 62)),
      last_(map_ticket_),
      level_(config.level) {
  know(config.nodes);
  check(!config.map_members.empty(), "a router knows whom to ask for the map");
  groups_[map_group] = {config.map_members, config.map_members.front()};
  map_reads_ = random_.below(config.map_members.size());
}

void Router::know(std::vector<NodeId> nodes) {
  nodes_ = std::move(nodes);
  if (!nodes_.empty()) groups_[system_group] = {nodes_, nodes_.front()};
}

Ticket Router::add(Call call, Instant deadline) {
  Destination destination = destination_of(call);
  open_.emplace(++last_, Open{std::move(call), std::move(destination), deadline});
  return last_;
}

Ticket Router::call(Instant now, Call call, Out& out, Duration after) {
  const bool may_relay = self_ != nobody && is_relayable(call, level_);
  const Ticket ticket = add(std::move(call), now + after + patience_);
  if (may_relay) open_.at(ticket).may_relay = true;
  if (after > Duration())
    wait(ticket, now + after);
  else
    attempt(now, ticket, out);
  return ticket;
}

Ticket Router::call_directly(Instant now, Call call, Out& out) {
  const Ticket ticket = add(std::move(call), now + patience_);
  attempt(now, ticket, out);
  return ticket;
}

void Router::cancel(Ticket ticket) {
  if (const auto open = open_.extract(ticket)) agenda_.erase({open.mapped().due, ticket});
}

void Router::replace(Instant now, Ticket ticket, Call call, Out& out) {
  const auto open = open_.find(ticket);
  if (open == open_.end()) return;
  open->second.call = std::move(call);
  attempt(now, ticket, out);
}

void Router::learn_leader(Instant now, GroupId group, NodeId leader, Out& out) {
  if (!groups_.contains(group) || !is_among(groups_[group].all, leader)) return;
  groups_[group].target = leader;
  for (const auto& [ticket, open] : open_) {
    if (open.group == group && open.at != nobody && open.at != leader) attempt(now, ticket, out);
  }
}

std::vector<KeyRange> Router::split_by_owner(const KeyRange& range) const {
  std::vector<KeyRange> parts;
  owners_.each(range, [&](const KeyRange& part, Owner owner) {
    if (!parts.empty() && owner_of(parts.back().from).group == owner.group)
      parts.back().to = part.to;
    else
      parts.push_back(part);
  });
  return parts;
}

std::optional<GroupId> Router::group_for(const Destination& destination) const {
  const auto* const key = std::get_if<std::string>(&destination);
  const Owner owner = key != nullptr ? owners_.at(*key) : Owner{};
  if (key != nullptr && owner.since == MapNumber{}) return std::nullopt;
  const GroupId group = key != nullptr ? owner.group : std::get<GroupId>(destination);
  return groups_.contains(group) ? std::optional(group) : std::nullopt;
}

void Router::attempt(Instant now, Ticket ticket, Out& out) {
  Open& open = open_.at(ticket);
  const auto group = group_for(open.destination);
  if (!group) {
    read_map(now, out);
    return back_off(now, ticket);
  }
  open.group = *group;
  ++open.attempts;
  const Members& members = groups_[*group];
  open.at = members.target;
  out.asks.emplace_back(open.at, Ask{ticket, *group, open.call});
  if (open.may_relay && members.relay != nobody &&
      std::exchange(open.relay, members.relay) != members.relay)
    out.relays.emplace_back(open.relay, Relay{out.asks.back().second});
  // Only the first attempt of a subscription waits for a change, so a failure is noticed soon.
  auto* const subscribe = std::get_if<Subscribe>(&open.call);
  const bool waits = subscribe != nullptr && std::exchange(subscribe->waits, false);
  const Duration held = waits ? patience_ + heartbeat_ : Duration();
  open.deadline = open.deadline + held;
  wait(ticket, now + held + attempt_timeout_);
}

void Router::wait(Ticket ticket, Instant until) {
  Open& open = open_.at(ticket);
  agenda_.erase({open.due, ticket});
  open.due = std::min(until, open.deadline);
  agenda_.emplace(open.due, ticket);
}

// Most locks go within a round trip, and whoever has just written meets its own.
void Router::back_off(Instant now, Ticket ticket, bool for_lock) {
  Open& open = open_.at(ticket);
  open.at = nobody;
  open.followed = false;
  const Duration usual = heartbeat_ / (for_lock ? 80 : 5) *
                         (std::int64_t{1} << std::min(open.refusals++, for_lock ? 7U : 3U));
  wait(ticket, now + random_.between(usual / 2, usual) + nanoseconds(1));
}

// Unless another call has found a better one meanwhile.
void Router::pass_over(GroupId group, NodeId member) {
  if (!groups_.contains(group)) return;
  Members& members = groups_[group];
  if (members.target != member) return;
  const auto place = std::find(members.all.begin(), members.all.end(), member);
  const bool wraps = members.all.end() - place <= 1;
  members.target = wraps ? members.all.front() : *std::next(place);
}

// Takes the next node in turn, unless another call has done so meanwhile.
void Router::change_relay(Open& failed) {
  if (!failed.may_relay || !groups_.contains(failed.group)) return;
  Members& members = groups_[failed.group];
  if (std::exchange(failed.relay, nobody) != members.relay) return;
  const std::vector<NodeId>& all = nodes_.empty() ? members.all : nodes_;
  std::set<NodeId> others(all.begin(), all.end());
  others.erase(self_);
  others.erase(failed.at);
  if (others.empty()) return;
  const auto next = others.upper_bound(members.relay);
  members.relay = next != others.end() ? *next : *others.begin();
}

void Router::hear(Instant now, NodeId from, Told told, Out& out) {
  if (const auto* map = std::get_if<ShardMap>(&told.answer)) learn(now, *map, out);
  const auto* const elsewhere = std::get_if<Elsewhere>(&told.answer);
  if (elsewhere != nullptr) learn(elsewhere->range, elsewhere->owner);
  const auto open = open_.find(told.ticket);
  if (open == open_.end()) return;
  const bool is_refusal = elsewhere != nullptr || std::holds_alternative<Later>(told.answer) ||
                          std::holds_alternative<NotLeader>(told.answer);
  if (!is_refusal) {
    if (open->second.may_relay && from == open->second.at && groups_.contains(told.group))
      groups_[told.group].relay = nobody;
    // The map has refused one attempt, but another one may have succeeded, or may still do so.
    const auto* const changed = std::get_if<MapChanged>(&told.answer);
    const bool is_unknown = changed != nullptr && changed->refusal && open->second.attempts > 1;
    cancel(told.ticket);
    if (is_unknown)
      out.ended.emplace_back(told.ticket, std::nullopt);
    else
      out.ended.emplace_back(told.ticket, std::move(told.answer));
  } else if (from == open->second.at && told.group == open->second.group) {
    refused(now, told.ticket, told.answer, out);
  }
}

void Router::refused(Instant now, Ticket ticket, const Outcome& refusal, Out& out) {
  Open& open = open_.at(ticket);
  if (group_for(open.destination) != open.group) return attempt(now, ticket, out);
  if (std::holds_alternative<Elsewhere>(refusal)) read_map(now, out);
  if (const auto* other = std::get_if<NotLeader>(&refusal)) {
    const std::vector<NodeId>& members = groups_[open.group].all;
    const bool has_hint = other->leader != open.at && is_among(members, other->leader);
    if (has_hint) {
      groups_[open.group].target = other->leader;
    } else {
      pass_over(open.group, open.at);
      read_map(now, out);
    }
    // Two that name each other are asked in turn, with pauses.
    if (has_hint && !std::exchange(open.followed, true)) return attempt(now, ticket, out);
  }
  back_off(now, ticket, refusal == Outcome(Later{Delay::locked}));
}

std::optional<Instant> Router::due() const {
  return agenda_.empty() ? std::nullopt : std::optional(agenda_.begin()->first);
}

void Router::fire(Instant now, Out& out) {
  while (!agenda_.empty() && agenda_.begin()->first <= now) {
    const Ticket ticket = agenda_.begin()->second;
    Open& open = open_.at(ticket);
    // No link to this node can break, and it says when it stops leading. It is only slow.
    if (open.at != nobody && open.at != self_) {
      change_relay(open);
      pass_over(open.group, open.at);
      read_map(now, out);
    }
    open.followed = false;
    if (now < open.deadline) {
      attempt(now, ticket, out);
    } else {
      cancel(ticket);
      out.ended.emplace_back(ticket, std::nullopt);
    }
  }
}

// From each member in turn: one that is cut off answers for ever with what it had.
void Router::read_map(Instant now, Out& out) {
  if (map_asked_ && now < *map_asked_ + heartbeat_) return;
  map_asked_ = now;
  const std::vector<NodeId>& members = groups_[map_group].all;
  out.asks.emplace_back(members[map_reads_++ % members.size()],
                        Ask{map_ticket_, map_group, ReadMap{number_}});
  if (nodes_.empty()) return;
  if (const NodeId other = nodes_[map_reads_ % nodes_.size()]; !is_among(members, other))
    out.asks.emplace_back(other, Ask{map_ticket_, map_group, ReadMap{number_}});
}

void Router::learn(const KeyRange& range, Owner owner) {
  owners_.each(range, [&](const KeyRange& part, Owner known) {
    if (known.since < owner.since) owners_.assign(part, owner);
  });
}

void Router::learn(Instant now, const ShardMap& map, Out& out) {
  if (map.number <= number_) return;
  const bool is_first = std::exchange(number_, map.number) == MapNumber{};
  std::vector<GroupId> deleted;
  for (const auto& [id, members] : groups_) {
    if (id != system_group && id != map_group && !map.groups.contains(id)) deleted.push_back(id);
  }
  for (const GroupId id : deleted) groups_.erase(id);
  for (const auto& [id, group] : map.groups) {
    if (group.members.empty()) continue;
    Members& known = groups_[id];
    known.label = group.label;
    known.all = group.members;
    for (const NodeId node : group.leaving) {
      if (!is_among(known.all, node)) known.all.push_back(node);
      if (known.target == nobody && map.is_forming(id)) known.target = node;
    }
    if (!is_among(known.all, known.target)) known.target = known.all.front();
  }
  for (const auto& [first, owner] : map.shards) learn(map.shard_of(first), owner);
  for (const auto& [ticket, open] : open_) {
    const bool has_waited = is_first && open.at == nobody;
    if (has_waited || group_for(open.destination) != open.group) attempt(now, ticket, out);
  }
}

}  // namespace lockstep::groups
