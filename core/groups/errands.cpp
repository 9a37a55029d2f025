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
  for (const PendingMove& one : state.map().moves)
    duties.push_back({group, one.published ? clean : steer, one.move.number.value()});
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

Errand::Errand(Duty duty, const State& state, std::uint32_t level)
    : duty_(std::move(duty)), level_(level) {
  using enum Duty::Kind;
  const Tables& tables = state.shards().tables();
  const MapNumber number(duty_.number);
  if (duty_.kind == steer || duty_.kind == clean) {
    for (const PendingMove& one : state.map().moves) {
      if (one.move.number == number) move_ = one.move;
    }
  } else if (duty_.kind == place) {
    const GroupId id(static_cast<std::uint32_t>(duty_.number));
    only_ = Place{id, state.map().groups.find(id)->changed, state.map().groups.find(id)->members};
  } else if (duty_.kind == divide) {
    only_ = Weigh{state.map().shard_of(duty_.key), state.map().split_bytes};
  } else if (duty_.kind == fetch) {
    move_ = tables.arrivals.find(number)->move;
    cursor_ = tables.arrivals.find(number)->cursor;
  } else if (duty_.kind == gather) {
    transaction_.request = tables.belongings.transactions.find(duty_.transaction)->request;
    keys_ = keys_of(transaction_.request.operation);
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
    case Duty::Kind::divide: return only_;
    case Duty::Kind::touch: break;
  }
  return Touch{duty_.group};
}

std::optional<Call> Errand::last(Call call) {
  ends_ = true;
  return call;
}

std::optional<Call> Errand::next(const std::optional<Outcome>& outcome) {
  if (ends_) return std::nullopt;
  switch (duty_.kind) {
    case Duty::Kind::steer:
      if (told<Done>(outcome) != nullptr) return last(Publish{move_.number});
      break;
    case Duty::Kind::clean:
      if (told<Done>(outcome) != nullptr) return last(EndMove{move_.number});
      if (told<Pending>(outcome) != nullptr) return first();
      break;
    case Duty::Kind::fetch: return fetch(outcome);
    case Duty::Kind::gather: return gather(outcome);
    case Duty::Kind::complete: return complete(outcome);
    case Duty::Kind::inquire:
      if (told<Gone>(outcome) != nullptr) return last(Release{duty_.transaction, duty_.key});
      break;
    case Duty::Kind::place:
      if (told<Done>(outcome) != nullptr)
        return last(Placed{std::get<Place>(only_).group, std::get<Place>(only_).number});
      break;
    case Duty::Kind::divide:
      if (const auto* split = told<SplitShard>(outcome)) return ChangeMap{*split};
      if (told<MapChanged>(outcome) != nullptr) return last(ChangeMap{Balance{}});
      break;
    case Duty::Kind::touch: break;
  }
  return std::nullopt;
}

// None in the tail, which grows meanwhile. A copy that yielded to the writers whom it chases might
// never reach the end of its range.
Duration Errand::rest_before(const Call& next, const Config& config, bool has_clients) const {
  const bool copies =
      std::holds_alternative<ReadPiece>(next) && cursor_.pieces > 0 && cursor_.copied == 0;
  if (!copies && !std::holds_alternative<Drop>(next)) return {};
  return config.time_for_piece(fetched_bytes_) *
         (has_clients && !chases_ ? move_slower_beside_clients : 1);
}

void Errand::weigh(const Piece& piece) {
  if (begun_ == kv::Revision{}) begun_ = piece.revision;
  std::size_t newer = 0;
  fetched_bytes_ = 0;
  for (const Row& row : piece.rows) {
    fetched_bytes_ += row.value ? row.value->size() : 0;
    newer += row.revision > begun_ ? 1U : 0U;
  }
  chases_ = 2 * newer > piece.rows.size();
}

std::optional<Call> Errand::fetch(const std::optional<Outcome>& outcome) {
  if (const auto* piece = told<Piece>(outcome)) {
    cursor_ = piece->to;
    weigh(*piece);
    freezes_ = is_time_to_freeze(*piece);
    ends_ = piece->last.has_value();
    return Install{move_, *piece};
  }
  if (told<Done>(outcome) == nullptr) return std::nullopt;
  if (std::exchange(freezes_, false)) return Freeze{move_};
  return ReadPiece{move_, cursor_};
}

std::optional<Call> Errand::gather(const std::optional<Outcome>& outcome) {
  const auto* const prepared = told<Prepared>(outcome);
  // The keys that it has are needed by others.
  if (prepared == nullptr) return last(Abort{duty_.transaction});
  locked_.insert(locked_.end(), prepared->keys.begin(), prepared->keys.end());
  keys_.erase(keys_.begin(),
              keys_.begin() + std::min(std::ssize(keys_), std::ssize(prepared->keys)));
  if (!keys_.empty()) return first();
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
