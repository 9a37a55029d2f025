#include "sim/protocols/groups/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/patch.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim::sharded {
namespace {

using groups::Holding;
using groups::KeyRange;
using groups::Stage;
using store::cited;

std::string text_of(const KeyRange& range) {
  return fmt::format("the keys from {} to {}", cited(range.from),
                     range.to.empty() ? "the end" : cited(range.to));
}

kv::Data data_in(const kv::Data& data, const KeyRange& range) {
  return {data.lower_bound(range.from), range.to.empty() ? data.end() : data.lower_bound(range.to)};
}

// Not by the machine's own means: those are what is checked.
groups::Belongings belongings_in(const groups::Belongings& all, const KeyRange& range) {
  groups::Belongings part{all.sessions, {}, {}};
  for (auto& one : part.sessions.open) {
    auto& answers = one.second.answers;
    const auto stays = [&](const auto& kept) { return !range.has(kept.second.key); };
    answers.erase(std::remove_if(answers.begin(), answers.end(), stays), answers.end());
  }
  for (const auto& [key, lock] : all.locks) {
    if (range.has(key)) part.locks[key] = lock;
  }
  for (const auto& [id, open] : all.transactions) {
    if (range.has(id.home)) part.transactions[id] = open;
  }
  return part;
}

// Whether a repeated request could be taken for a new one by who has `after`.
bool forgets(const groups::Sessions& before, const groups::Sessions& after) {
  if (after.ended < before.ended) return true;
  return std::any_of(before.open.begin(), before.open.end(), [&](const auto& one) {
    if (one.first.id <= after.ended) return false;
    const groups::Session* const kept = after.open.find(one.first);
    if (kept == nullptr || kept->acknowledged_below < one.second.acknowledged_below) return true;
    return std::any_of(one.second.answers.begin(), one.second.answers.end(), [&](const auto& told) {
      return told.first >= kept->acknowledged_below && !kept->answers.contains(told.first);
    });
  });
}

}  // namespace

void Rules::tell(const std::string& news) { news_ += (news_.empty() ? "" : "; ") + news; }

void Rules::applied(Instant now, const GroupView& group, const groups::Call& call) {
  if (holdings_[group.id] != group.tables.holdings) follow_holdings(now, group);
  if (group.tables.belongings.sessions.ended != kv::SessionId{})
    findings_.witnesses.insert("session_ended");
  const auto* const install = std::get_if<groups::Install>(&call);
  if (install != nullptr && install->piece.from.copied > 0 && !install->piece.rows.empty())
    findings_.witnesses.insert("tail_copied");
  // Nor does that of the pieces which a new owner has.
  for (const auto& [move, arrival] : group.tables.arrivals) {
    if (std::exchange(pieces_[move], arrival.cursor.pieces) > arrival.cursor.pieces)
      findings_.broke(
          "number falls",
          fmt::format("move {} goes back to piece {}", move.value(), arrival.cursor.pieces), now);
  }
  if (const auto* prepare = std::get_if<groups::Prepare>(&call)) {
    for (const std::string& key : prepare->keys) follow_lock(now, group, key);
  } else if (const auto* commit = std::get_if<groups::Commit>(&call)) {
    for (const groups::Intent& intent : commit->intents) follow_lock(now, group, intent.key);
  } else if (const auto* release = std::get_if<groups::Release>(&call)) {
    const std::size_t before = locks_.size();
    follow_lock(now, group, release->key);
    if (locks_.size() < before) findings_.witnesses.insert("stray_lock_released");
  } else if (const auto* decide = std::get_if<groups::Decide>(&call)) {
    follow_transaction(now, group, decide->id);
  } else if (const auto* abort = std::get_if<groups::Abort>(&call)) {
    follow_transaction(now, group, abort->id);
  } else if (const auto* forget = std::get_if<groups::Forget>(&call)) {
    follow_transaction(now, group, forget->id);
  } else if (std::holds_alternative<kv::ClientRequest>(call)) {
    for (const auto& one : group.tables.belongings.transactions) {
      if (one.first.group == group.id && one.first.at == group.tables.revision)
        open_.emplace(one.first, false);
    }
  }
}

void Rules::follow_holdings(Instant now, const GroupView& group) {
  const auto before = std::exchange(holdings_[group.id], group.tables.holdings);
  group.tables.holdings.each({}, [&](const KeyRange& range, const Holding& is) {
    before.each(range, [&](const KeyRange& part, const Holding& was) {
      if (was != is) entered(now, group, part, was, is);
    });
  });
}

void Rules::entered(Instant now, const GroupView& group, const KeyRange& range, const Holding& was,
                    const Holding& is) {
  const std::string who = fmt::format("group {}", group.id.value());
  // The number of a key never falls.
  if (is.number < was.number)
    findings_.broke("number falls",
                    fmt::format("{} goes back from move {} to {} for {}", who, was.number.value(),
                                is.number.value(), text_of(range)),
                    now);
  // At most one group serves a key.
  if (is.is_served() && !was.is_served()) {
    servers_.each(range, [&](const KeyRange& part, GroupId other) {
      if (other == groups::map_group) return;
      findings_.broke(
          "two groups serve",
          fmt::format("{} serves {}, as group {} does", who, text_of(part), other.value()), now);
    });
    if (is.number > groups::MapNumber(1)) arrived(now, group, range, is.number);
  }
  if (is.is_served() != was.is_served())
    servers_.assign(range, is.is_served() ? group.id : groups::map_group);
  if (is.stage == Stage::frozen)
    frozen_[is.number] = {now, data_in(group.data, range),
                          belongings_in(group.tables.belongings, range)};
  // After a move the old copy goes.
  if (is.stage != Stage::absent) return;
  const groups::Belongings left = belongings_in(group.tables.belongings, range);
  if (!data_in(group.data, range).empty() || !left.locks.empty() || !left.transactions.empty())
    findings_.broke("stray key",
                    who + " still stores some keys after handing over " + text_of(range), now);
}

// The copy that is served from here on equals the one that was frozen.
void Rules::arrived(Instant now, const GroupView& group, const KeyRange& range,
                    groups::MapNumber move) {
  const auto frozen = frozen_.extract(move);
  const auto lost = [&](const char* what) {
    findings_.broke("lost in transit",
                    fmt::format("group {} serves {} since move {}, {}", group.id.value(),
                                text_of(range), move.value(), what),
                    now);
  };
  findings_.signs.add("shard_arrived");
  if (!frozen) return lost("but no group froze them for the move");
  const groups::Belongings& was = frozen.mapped().belongings;
  const groups::Belongings is = belongings_in(group.tables.belongings, range);
  if (data_in(group.data, range) != frozen.mapped().data)
    lost("but their values changed during the move");
  if (is.locks != was.locks) lost("but their locks changed during the move");
  if (is.transactions != was.transactions) lost("but their transactions changed during the move");
  if (forgets(was.sessions, is.sessions)) lost("but client session state was lost during the move");
  counts_.longest_pause = std::max(counts_.longest_pause, now - frozen.mapped().since);
  if (!was.locks.empty()) findings_.witnesses.insert("lock_moved");
  if (!was.transactions.empty()) findings_.witnesses.insert("transaction_moved");
  for (const auto& one : was.sessions.open) {
    if (!one.second.answers.empty()) findings_.witnesses.insert("answer_moved");
  }
}

// Moves are numbered in the order in which they begin.
std::optional<Instant> Rules::oldest_open_move() const {
  return moving_.empty() ? std::nullopt : std::optional(moving_.begin()->second);
}

std::optional<Instant> Rules::oldest_open_pause() const {
  std::optional<Instant> oldest;
  for (const auto& [move, frozen] : frozen_)
    oldest = std::min(oldest.value_or(frozen.since), frozen.since);
  return oldest;
}

void Rules::mapped(Instant now, const groups::ShardMap& map) {
  if (map.number < map_.number)
    findings_.broke("number falls", "the map goes back to number " + to_text(map.number), now);
  if (map.number == map_.number) return;
  if (map_.number != groups::MapNumber{} && map.shards.size() != map_.shards.size()) {
    const bool splits = map.shards.size() > map_.shards.size();
    findings_.witnesses.insert(splits ? "shard_split" : "shards_merged");
    tell(fmt::format("there are {} shards", map.shards.size()));
  }
  for (const groups::PendingMove& one : map_.moves) {
    const auto is_same = [&](const groups::PendingMove& other) { return other.move == one.move; };
    if (std::any_of(map.moves.begin(), map.moves.end(), is_same)) continue;
    if (!one.published || map_.is_reversal(one)) {
      moving_.erase(one.move.number);
      if (one.published) findings_.witnesses.insert("move_cancelled");
      continue;
    }
    ++counts_.moves;
    counts_.longest_move = std::max(counts_.longest_move, now - moving_[one.move.number]);
    moving_.erase(one.move.number);
    findings_.witnesses.insert("shard_moved");
    tell(text_of(one.move.range) + " have moved to " + map.groups.find(one.move.to)->label);
  }
  for (const groups::PendingMove& one : map.moves) {
    if (!moving_.emplace(one.move.number, now).second) continue;
    findings_.signs.add("move_begun");
    tell(fmt::format("{} {} from {} to {}", text_of(one.move.range),
                     map.is_reversal(one) ? "are recalled" : "begin to move",
                     map.label_of(one.move.from), map.label_of(one.move.to)));
  }
  for (const auto& [id, group] : map.groups) {
    if (group.changed != groups::MapNumber{}) {
      changing_.emplace(id, now);
      findings_.signs.add("change_begun");
    } else if (changing_.erase(id) > 0) {
      findings_.witnesses.insert(map_.is_forming(id) ? "group_created" : "members_changed");
      tell(fmt::format("{} has the members {}", group.label, to_text(group.members)));
    }
  }
  follow_deletions(now, map);
  map_ = map;
}

// The map forgets no group that serves a key. A forming group is replaced under another id.
void Rules::follow_deletions(Instant now, const groups::ShardMap& map) {
  for (const auto& one : map_.groups) {
    if (map.groups.contains(one.first)) continue;
    const auto change = changing_.extract(one.first);
    const GroupId successor = groups::group_created_at(map.number);
    if (change && map.is_forming(successor)) changing_[successor] = change.mapped();
    if (!map_.is_forming(one.first)) findings_.witnesses.insert("group_deleted");
    servers_.each({}, [&](const KeyRange& range, GroupId server) {
      if (server == one.first)
        findings_.broke("lost in transit",
                        one.second.label + " is deleted while it serves " + text_of(range), now);
    });
  }
}

// All or nothing: a decision is made under all its locks, and forgotten when each has gone.
void Rules::follow_transaction(Instant now, const GroupView& group,
                               const groups::TransactionId& id) {
  const auto known = open_.find(id);
  if (known == open_.end() || servers_.at(id.home) != group.id) return;
  const groups::OpenTransaction* const open = group.tables.belongings.transactions.find(id);
  if (open == nullptr) {
    if (!known->second) {
      ++counts_.aborts;
      findings_.witnesses.insert("transaction_aborted");
    }
    for (const auto& [key, intent] : promised_) {
      if (const auto held = locks_.find(key);
          held != locks_.end() && held->second.lock.holder == id)
        findings_.broke(
            "torn transaction",
            fmt::format("{} is forgotten before {} has its decision", to_text(id), cited(key)),
            now);
    }
    open_.erase(known);
    return;
  }
  if (open->decision.empty() || std::exchange(known->second, true)) return;
  ++counts_.transactions;
  findings_.witnesses.insert("transaction_over_groups");
  for (const groups::Intent& intent : open->decision) {
    const auto held = locks_.find(intent.key);
    if (held != locks_.end() && held->second.lock == groups::Lock{id, intent.ticket})
      promised_[intent.key] = intent;
    else
      findings_.broke(
          "torn transaction",
          fmt::format("{} is decided without its lock of {}", to_text(id), cited(intent.key)), now);
  }
}

// And a lock of a decided transaction goes with its write.
void Rules::follow_lock(Instant now, const GroupView& group, const std::string& key) {
  if (servers_.at(key) != group.id) return;
  const groups::Lock* const lock = group.tables.belongings.locks.find(key);
  if (const auto held = locks_.find(key); held != locks_.end()) {
    if (lock != nullptr && *lock == held->second.lock) return;
    const auto promise = promised_.extract(key);
    const auto found = group.data.find(key);
    const auto value = found == group.data.end() ? std::nullopt : std::optional(found->second);
    const auto is_carried_out = [&](const groups::Intent& intent) {
      if (intent.appends()) return value && value->ends_with(*intent.value);
      if (intent.is_patch)
        return value && value == groups::apply_patch(held->second.value, intent.value.value());
      return !intent.writes || value == intent.value;
    };
    if (promise && !is_carried_out(promise.mapped()))
      findings_.broke("torn transaction",
                      fmt::format("{} is unlocked without the write of {}", cited(key),
                                  to_text(held->second.lock.holder)),
                      now);
    locks_.erase(held);
  }
  if (lock == nullptr) return;
  const auto row = group.data.find(key);
  locks_[key] = {*lock, now, row == group.data.end() ? "" : row->second};
  findings_.signs.add("key_locked");
}

void Rules::await_lost_newcomers(GroupId group, const raft::Configuration& now_has,
                                 const std::set<NodeId>& lost) {
  const groups::Group* const wanted = map_.groups.find(group);
  if (wanted == nullptr) return;
  for (const NodeId node : wanted->members) {
    if (lost.contains(node) && std::ranges::count(now_has.voters, node, &raft::Member::node) == 0)
      changing_.erase(group);
  }
}

void Rules::overdue(Instant now, Instant since) {
  for (const auto& [move, begun] : moving_) {
    if (begun < since)
      findings_.broke(
          "move never ends",
          fmt::format("move {} has been in progress since {}", move.value(), to_text(begun)), now);
  }
  for (const auto& [group, begun] : changing_) {
    if (begun < since)
      findings_.broke("change never ends",
                      fmt::format("group {} has been changing its membership since {}",
                                  group.value(), to_text(begun)),
                      now);
  }
  for (const auto& [key, held] : locks_) {
    if (held.since < since)
      findings_.broke("lock never ends",
                      fmt::format("{} has been locked by {} since {}", cited(key),
                                  to_text(held.lock.holder), to_text(held.since)),
                      now);
  }
}

}  // namespace lockstep::sim::sharded
