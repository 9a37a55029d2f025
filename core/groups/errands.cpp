#include "core/groups/errands.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::groups {
namespace {

template <class Kind>
const Kind* told(const std::optional<Outcome>& outcome) {
  return outcome ? std::get_if<Kind>(&*outcome) : nullptr;
}

// Where writes outrun the tail it would never be caught up with.
bool is_time_to_freeze(const Piece& piece) {
  return piece.caught_up || (piece.to.copied > 0 && piece.to.pieces >= 3 * piece.to.copied + 2);
}

}  // namespace

std::vector<Duty> duties_of(GroupId group, const State& state, kv::Revision old_locks) {
  using enum Duty::Kind;
  std::vector<Duty> duties;
  for (const PendingMove& one : state.map().moves) {
    const Duty::Kind first_step = state.map().is_reversal(one) ? recall : steer;
    duties.push_back({group, one.published ? clean : first_step, one.move.number.value()});
  }
  for (const auto& [id, one] : state.map().groups) {
    if (one.changed != MapNumber{}) duties.push_back({group, place, id.value()});
  }
  const Shards& shards = state.shards();
  for (const auto& one : shards.tables().arrivals)
    duties.push_back({group, fetch, one.first.value()});
  for (const auto& [id, open] : shards.tables().belongings.transactions) {
    if (shards.serves(id.home))
      duties.push_back({group, open.decision.empty() ? gather : complete, 0, id});
  }
  for (const auto& [key, lock] : shards.tables().belongings.locks) {
    if (lock.ticket <= old_locks && shards.serves(key))
      duties.push_back({group, inquire, lock.ticket.value(), lock.holder, key});
  }
  return duties;
}

Errand::Errand(Duty duty, const State& state, std::uint32_t level, NodeId self, bool uses_patches)
    : duty_(std::move(duty)), level_(level), uses_patches_(uses_patches) {
  using enum Duty::Kind;
  const Tables& tables = state.shards().tables();
  const MapNumber number(duty_.number);
  if (duty_.kind == steer || duty_.kind == clean || duty_.kind == recall) {
    for (const PendingMove& one : state.map().moves) {
      if (one.move.number == number) move_ = one.move;
    }
    if (duty_.kind == recall) only_ = Recall{state.map().move_of(move_.range.from)->move, number};
  } else if (duty_.kind == place) {
    const GroupId id(static_cast<std::uint32_t>(duty_.number));
    only_ = Place{id, state.map().groups.find(id)->changed, state.map().groups.find(id)->members};
    if (state.map().is_forming(id)) claim_ = ChangeMap{ClaimGroup{id, self}};
    ends_ = claim_ && state.map().groups.find(id)->leaving.empty();
    if (ends_) only_ = *claim_;
  } else if (duty_.kind == divide) {
    only_ = Weigh{state.map().shard_of(duty_.key), state.map().split_bytes};
  } else if (duty_.kind == fetch) {
    move_ = tables.arrivals.find(number)->move;
    cursor_ = tables.arrivals.find(number)->cursor;
  } else if (duty_.kind == gather) {
    transaction_.request = tables.belongings.transactions.find(duty_.transaction)->request;
    keys_ = keys_of(transaction_.request.operation);
    const std::string* const fence_key = fence_only_key_of(transaction_.request.operation);
    if (fence_key != nullptr && level >= raft::redundancy_level) {
      std::erase(keys_, *fence_key);
      fence_key_.emplace().item.key = *fence_key;
    }
  } else if (duty_.kind == complete) {
    transaction_.decision = tables.belongings.transactions.find(duty_.transaction)->decision;
  }
}

Call Errand::first() const {
  switch (duty_.kind) {
    case Duty::Kind::steer: return Take{move_};
    case Duty::Kind::clean: return Drop{move_};
    case Duty::Kind::fetch: return Lend{move_};
    case Duty::Kind::gather: return Prepare{duty_.transaction, keys_};
    case Duty::Kind::complete: return Commit{duty_.transaction, transaction_.decision};
    case Duty::Kind::inquire: return Inquire{duty_.transaction};
    case Duty::Kind::place:
    case Duty::Kind::recall:
    case Duty::Kind::divide: return only_;
    case Duty::Kind::touch: break;
  }
  return Touch{duty_.group};
}

std::optional<Call> Errand::last(Call call) {
  ends_ = true;
  return call;
}

std::optional<Call> Errand::next(std::optional<Outcome> outcome) {
  if (ends_) return std::nullopt;
  if (gives_way_) return unlock(outcome);
  if (lock_checks_ > 0) return check_lock(outcome);
  switch (duty_.kind) {
    case Duty::Kind::steer:
      if (!outcome && level_ >= one_store_level) {
        if (++timeouts_ < timeouts_before_cancel) return first();
        return last(ChangeMap{CancelMove{move_.range.from, move_.number}});
      }
      [[fallthrough]];
    case Duty::Kind::recall:
      if (told<Done>(outcome) != nullptr) return last(Publish{move_.number});
      break;
    case Duty::Kind::clean:
      if (told<Done>(outcome) != nullptr) return last(EndMove{move_.number});
      if (told<Pending>(outcome) != nullptr) return first();
      break;
    case Duty::Kind::fetch: return fetch(outcome);
    case Duty::Kind::gather: return keys_.empty() ? check_fence(outcome) : gather(outcome);
    case Duty::Kind::complete: return complete(outcome);
    case Duty::Kind::inquire:
      if (told<Gone>(outcome) != nullptr) return last(Release{duty_.transaction, duty_.key});
      break;
    case Duty::Kind::place:
      if (told<Done>(outcome) != nullptr)
        return last(Placed{std::get<Place>(only_).group, std::get<Place>(only_).number});
      if (!outcome && claim_) return last(*claim_);
      break;
    case Duty::Kind::divide: return divide(outcome);
    case Duty::Kind::touch: break;
  }
  return std::nullopt;
}

// Splits and balances until the first part of the shard is light enough.
std::optional<Call> Errand::divide(const std::optional<Outcome>& outcome) {
  if (const auto* split = told<SplitShard>(outcome)) {
    std::get<Weigh>(only_).range.to = split->key;
    return ChangeMap{*split};
  }
  const auto* const changed = told<MapChanged>(outcome);
  if (changed == nullptr || changed->refusal) return std::nullopt;
  if (std::holds_alternative<SplitShard>(changed->asked.wish)) return ChangeMap{Balance{}};
  return first();
}

// The tail is not paced, because it grows meanwhile.
bool Errand::is_paced(const Call& next) const {
  return std::holds_alternative<Drop>(next) ||
         (std::holds_alternative<ReadPiece>(next) && cursor_.pieces > 0 && cursor_.copied == 0);
}

// Beside clients, a move works a third of the time. Pieces take longer on busy nodes, so the move
// then yields more, up to a limit that guarantees progress.
Duration Errand::rest_before(const Call& next, const Config& config, bool has_clients,
                             Duration worked) const {
  if (!is_paced(next)) return {};
  const Duration at_full_rate = config.time_for_piece(fetched_bytes_);
  const Duration for_clients = std::min(worked * 2, at_full_rate * move_slower_beside_clients);
  return std::max(at_full_rate - worked, has_clients ? for_clients : Duration());
}

Duration Errand::pace(Instant now, const Call& next, const Config& config, bool has_clients) {
  const Duration worked = std::max(now - resumed_.value_or(now), Duration());
  const Duration rest = rest_before(next, config, has_clients, worked);
  if (is_paced(next)) resumed_ = now + rest;
  return rest;
}

std::optional<Call> Errand::fetch(const std::optional<Outcome>& outcome) {
  if (const auto* piece = told<Piece>(outcome)) {
    cursor_ = piece->to;
    fetched_bytes_ = 0;
    for (const Row& row : piece->rows) fetched_bytes_ += row.value ? row.value->size() : 0;
    freezes_ = is_time_to_freeze(*piece);
    ends_ = piece->last.has_value();
    return Install{move_, *piece};
  }
  if (told<Done>(outcome) == nullptr) return std::nullopt;
  if (std::exchange(freezes_, false)) return Freeze{move_};
  return ReadPiece{move_, cursor_};
}

std::optional<Call> Errand::gather(std::optional<Outcome>& outcome) {
  auto* const prepared = outcome ? std::get_if<Prepared>(&*outcome) : nullptr;
  // The keys that it has are needed by others.
  if (prepared == nullptr) return last(Abort{duty_.transaction});
  for (LockedKey& key : prepared->keys) locked_.push_back(std::move(key));
  keys_.erase(keys_.begin(),
              keys_.begin() + std::min(std::ssize(keys_), std::ssize(prepared->keys)));
  if (!keys_.empty()) return first();
  if (fence_key_) return ask_for_lock();
  if (granted_fence_of(transaction_.request.operation) == nullptr) return conclude();
  // The clock passes the transaction's revision first, so writes under a later grant get higher
  // ones.
  Tick tick;
  for (const LockedKey& key : locked_) tick.floor = std::max(tick.floor, key.ticket.next());
  return tick;
}

std::optional<Call> Errand::check_fence(const std::optional<Outcome>& outcome) {
  kv::Action& action = std::get<kv::Authorized>(transaction_.request.operation).action;
  std::optional<kv::Fence>& fence = std::get<kv::Transaction>(action).fence;
  if (told<Ticked>(outcome) != nullptr) return CheckFence{fence.value()};
  if (told<Done>(outcome) != nullptr) {
    fence.reset();
    return conclude();
  }
  const auto* const refusal = std::get_if<kv::Completed>(told<kv::Reply>(outcome));
  if (refusal == nullptr) return last(Abort{duty_.transaction});
  Decide decision{duty_.transaction, refusal->result, {}};
  for (const LockedKey& key : locked_) decision.intents.push_back({key.item.key, key.ticket});
  return last(std::move(decision));
}

std::optional<Call> Errand::ask_for_lock() {
  constexpr std::uint32_t most_checks = 3;
  if (++lock_checks_ > most_checks) return give_way();
  CheckLock call{fence_key_.value().item.key, duty_.transaction.at};
  for (const LockedKey& key : locked_) call.floor = std::max(call.floor, key.ticket);
  return call;
}

// Takes the answer to CheckLock, or to AskWrites.
std::optional<Call> Errand::check_lock(const std::optional<Outcome>& outcome) {
  LockedKey& fence = fence_key_.value();
  if (const auto* checked = told<LockChecked>(outcome)) {
    fence = checked->key;
    if (checked->locked_by) return AskWrites{*checked->locked_by, fence.item.key};
  } else if (told<Done>(outcome) == nullptr) {
    return told<Gone>(outcome) != nullptr ? ask_for_lock() : give_way();
  }
  const auto is_before = [&](const LockedKey& one) { return one.item.key < fence.item.key; };
  locked_.insert(std::partition_point(locked_.begin(), locked_.end(), is_before), fence);
  std::optional<Call> decision = conclude();
  std::erase_if(std::get<Decide>(decision.value()).intents,
                [&](const Intent& one) { return one.key == fence.item.key; });
  return decision;
}

// Waiting could deadlock, because the lock's key is checked out of ascending order.
std::optional<Call> Errand::give_way() {
  gives_way_ = true;
  return Abort{duty_.transaction};
}

// Frees the keys once the abort has succeeded, so that nobody has to wait for an inquiry.
std::optional<Call> Errand::unlock(const std::optional<Outcome>& outcome) {
  if (const auto* confirmed = told<Confirmed>(outcome)) {
    const auto freed = std::min<std::ptrdiff_t>(std::ssize(locked_), confirmed->count);
    locked_.erase(locked_.begin(), locked_.begin() + freed);
  } else if (told<Done>(outcome) == nullptr) {
    return std::nullopt;
  }
  if (locked_.empty()) return std::nullopt;
  Commit no_writes{duty_.transaction, {}};
  for (const LockedKey& key : locked_) no_writes.intents.push_back({key.item.key, key.ticket});
  return no_writes;
}

std::optional<Call> Errand::conclude() {
  if (uses_patches_ && is_procedure(transaction_.request.operation)) {
    Decide decision = decide(duty_.transaction, std::move(transaction_.request), locked_);
    use_patches(decision, locked_);
    return last(std::move(decision));
  }
  return last(decide(duty_.transaction, std::move(transaction_.request), std::move(locked_),
                     level_ >= one_store_level));
}

// A group that does not answer keeps no other one's keys locked.
std::optional<Call> Errand::complete(const std::optional<Outcome>& outcome) {
  const auto* const confirmed = told<Confirmed>(outcome);
  has_skipped_ = has_skipped_ || confirmed == nullptr;
  std::vector<Intent>& left = transaction_.decision;
  const std::ptrdiff_t passed = confirmed == nullptr ? 1 : confirmed->count;
  left.erase(left.begin(), left.begin() + std::min(std::ssize(left), passed));
  if (!left.empty()) return first();
  if (has_skipped_) return std::nullopt;
  return last(Forget{duty_.transaction});
}

}  // namespace lockstep::groups
