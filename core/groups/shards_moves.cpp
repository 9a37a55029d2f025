// Shards: both ends of a move (moves.hpp).
#include <algorithm>
#include <utility>

#include "core/groups/shards.hpp"

namespace lockstep::groups {
namespace {

// By one entry, so that nobody waits long for it.
constexpr std::size_t most_dropped = 128;

std::size_t size_of(const Row& row) {
  constexpr std::size_t around = 8;
  return around + row.key.size() + (row.value ? row.value->size() : 0);
}

// Pieces of the tail grow until they outrun the writers: what is left of it travels while nobody
// serves the range.
std::size_t bytes_in_tail(std::size_t usual, const Cursor& cursor) {
  constexpr std::size_t largest = std::size_t{1024} * 1024, pieces_of_a_size = 4;
  const std::size_t times = 1 + (cursor.pieces - cursor.copied) / pieces_of_a_size;
  return std::max(usual, std::min(usual * times, largest));
}

void erase_where(auto& table, const auto& goes) {
  table.erase(std::remove_if(table.begin(), table.end(), goes), table.end());
}

Row row_of(const kv::Store& store, const std::string& key) {
  kv::Item item = store.item(key);
  if (item.revision == kv::Revision{}) return {key, std::nullopt};
  return {key, std::move(item.value), item.revision, item.lease, store.stamps().of(key).owner};
}

void copy_keys(const kv::Store& store, const Tail& tail, const KeyRange& range, std::size_t bytes,
               Piece& piece) {
  const kv::Data& data = store.data();
  std::size_t size = 0;
  auto next = data.lower_bound(std::max(range.from, piece.from.key));
  for (; next != data.end() && range.has(next->first); ++next) {
    // The tail brings these keys, so writers cannot prolong this phase.
    if (tail.contains(next->first)) continue;
    Row row = row_of(store, next->first);
    size += size_of(row);
    if (size > bytes && !piece.rows.empty()) {
      piece.to.key = next->first;
      return;
    }
    piece.rows.push_back(std::move(row));
  }
  piece.to = {piece.to.pieces, piece.to.pieces, {}, {}};
}

void copy_tail(const kv::Store& store, const Tail& tail, std::size_t bytes, Piece& piece) {
  std::size_t size = 0;
  auto next = tail.changes().lower_bound({piece.from.revision, piece.from.key});
  for (; next != tail.changes().end(); ++next) {
    const auto& [revision, key] = *next;
    Row row = row_of(store, key);
    size += size_of(row);
    if (size > bytes && !piece.rows.empty()) return;
    piece.rows.push_back(std::move(row));
    piece.to.revision = revision;
    piece.to.key = key + '\0';  // the next one there can be
  }
  piece.caught_up = true;
}

}  // namespace

Piece next_piece(const kv::Store& store, const Tail& tail, kv::Revision revision,
                 const ReadPiece& asked, std::size_t bytes) {
  Piece piece{asked.cursor, asked.cursor, {}, revision};
  ++piece.to.pieces;
  if (asked.cursor.copied == 0)
    copy_keys(store, tail, asked.move.range, bytes, piece);
  else
    copy_tail(store, tail, bytes_in_tail(bytes, asked.cursor), piece);
  return piece;
}

// The first key tells for all: the map begins no move of any of them before this one has ended.
bool Shards::has_reached(const Move& move, Stage stage) const {
  const Holding holding = tables_.holdings.at(move.range.from);
  if (holding.number != move.number) return holding.number > move.number;
  return holding.stage == Stage::absent || (stage != Stage::absent && holding.stage >= stage);
}

std::optional<Outcome> Shards::settled_step(const Call& call) const {
  const auto turn = [this](const Move& move, Stage from, Stage to) -> std::optional<Outcome> {
    if (has_reached(move, to)) return Done{};
    if (!has_reached(move, from)) return Later{Delay::moving};
    return std::nullopt;
  };
  if (const auto* take = std::get_if<Take>(&call)) {
    if (has_reached(take->move, Stage::serving)) return Done{};
    if (has_reached(take->move, Stage::arriving)) return Pending{};
  } else if (const auto* lend = std::get_if<Lend>(&call)) {
    if (has_reached(lend->move, Stage::leaving)) return Done{};
  } else if (const auto* install = std::get_if<Install>(&call)) {
    const Arrival* const arrival = tables_.arrivals.find(install->move.number);
    if (arrival == nullptr || arrival->cursor != install->piece.from) return Gone{};
  } else if (const auto* freeze = std::get_if<Freeze>(&call)) {
    return turn(freeze->move, Stage::leaving, Stage::frozen);
  } else if (const auto* drop = std::get_if<Drop>(&call)) {
    // The target of a cancelled move drops a range that it has never served.
    if (!serves(drop->move.range.from) && !has_reached(drop->move, Stage::absent))
      return std::nullopt;
    return turn(drop->move, Stage::frozen, Stage::absent);
  } else if (const auto* recall = std::get_if<Recall>(&call)) {
    if (tables_.holdings.at(recall->move.range.from).number >= recall->reversal) return Done{};
    if (has_reached(recall->move, Stage::frozen)) return Gone{};
  }
  return std::nullopt;
}

void Shards::enter(const Move& move, Stage stage) {
  tables_.holdings.assign(move.range, {stage, move.number, move.to});
}

// The old owner.

Outcome Shards::perform(const Lend& asked) {
  enter(asked.move, Stage::leaving);
  tails_.insert(asked.move.number, {});
  return Done{};
}

Outcome Shards::piece(const ReadPiece& asked, std::size_t bytes, const Feed& feed) const {
  if (!has_reached(asked.move, Stage::leaving)) return Later{Delay::moving};
  const Tail* const tail = tails_.find(asked.move.number);
  if (tail == nullptr) return Gone{};
  Piece piece = next_piece(store_, *tail, tables_.revision, asked, bytes);
  if (piece.caught_up && has_reached(asked.move, Stage::frozen)) {
    piece.last = belongings_of(asked.move.range);
    piece.history = feed.history_of(asked.move.range, history_bytes);
  }
  return piece;
}

Belongings Shards::belongings_of(const KeyRange& range) const {
  Belongings part{tables_.belongings.sessions.of(range), {}, {}};
  for (const auto& [key, lock] : tables_.belongings.locks) {
    if (range.has(key)) part.locks.insert(key, lock);
  }
  for (const auto& [id, transaction] : tables_.belongings.transactions) {
    if (range.has(id.home)) part.transactions.insert(id, transaction);
  }
  return part;
}

Outcome Shards::perform(const Freeze& asked) {
  enter(asked.move, Stage::frozen);
  return Done{};
}

// The higher number makes every later step of the move void.
Outcome Shards::perform(const Recall& asked) {
  tables_.holdings.assign(asked.move.range, {Stage::serving, asked.reversal, self_});
  tails_.erase(asked.move.number);
  return Done{};
}

Outcome Shards::perform(const Drop& asked) {
  const KeyRange& range = asked.move.range;
  tables_.arrivals.erase(tables_.holdings.at(range.from).number);
  enter(asked.move, Stage::frozen);
  for (std::size_t dropped = 0;; ++dropped) {
    const auto next = store_.data().lower_bound(range.from);
    if (next == store_.data().end() || !range.has(next->first)) break;
    if (dropped == most_dropped) return Pending{};
    write({next->first, std::nullopt});
  }
  Belongings& own = tables_.belongings;
  own.sessions.drop(range);
  erase_where(own.locks, [&](const auto& one) { return range.has(one.first); });
  erase_where(own.transactions, [&](const auto& one) { return range.has(one.first.home); });
  tails_.erase(asked.move.number);
  enter(asked.move, Stage::absent);
  return Done{};
}

// The new owner.

Outcome Shards::perform(const Take& asked) {
  enter(asked.move, Stage::arriving);
  tables_.arrivals.insert(asked.move.number, {asked.move, {}});
  return Pending{};
}

Outcome Shards::perform(const Install& asked, Feed& feed) {
  const Piece& piece = asked.piece;
  tables_.revision = std::max(tables_.revision, piece.revision);
  for (const Row& row : piece.rows) write(row);
  tables_.arrivals[asked.move.number].cursor = piece.to;
  if (!piece.last) return Done{};
  Belongings& own = tables_.belongings;
  own.sessions.absorb(piece.last->sessions);
  own.sessions.trim(limits_);
  for (const auto& [key, lock] : piece.last->locks) own.locks[key] = lock;
  for (const auto& [id, transaction] : piece.last->transactions) own.transactions[id] = transaction;
  feed.inherit(asked.move.range, piece.history);
  tables_.arrivals.erase(asked.move.number);
  enter(asked.move, Stage::serving);
  return Done{};
}

}  // namespace lockstep::groups
