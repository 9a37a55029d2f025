// The steps of a move, in their order:
//
//   Take       the new owner notes that the range is to arrive
//   Lend       the old one begins to note which keys change, the tail, and goes on serving
//   ReadPiece, Install   first all keys, then the tail, piece by piece
//   Freeze     the old one stops serving
//   ReadPiece, Install   the last piece brings sessions, locks and transactions; the new one serves
//   Publish    the map names the new owner
//   Drop       the old one deletes its copy
//   EndMove    the shard may move again
//
// Each names its move, and does nothing where that is past: anybody may repeat any of them at any
// time. How far the copy is stands in the new owner's log, so whoever leads there goes on with it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/groups/feed.hpp"
#include "core/groups/sessions.hpp"
#include "core/groups/shard_map.hpp"
#include "core/groups/transactions.hpp"

namespace lockstep::groups {

// Where the next piece begins.
struct Cursor {
  std::uint64_t pieces = 0;  // so far
  std::uint64_t copied = 0;  // of those, before the tail; 0: it has not begun
  kv::Revision revision;     // in the tail, which is ordered by this, and then by key
  std::string key;
  static constexpr std::string_view name = "cursor";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("pieces", self.pieces);
    visit("copied", self.copied);
    visit("revision", self.revision);
    visit("key", self.key);
  }
  friend bool operator==(const Cursor&, const Cursor&) = default;
};

struct Row {
  std::string key;
  std::optional<std::string> value;  // none: it is deleted
  kv::Revision revision = {};
  kv::LeaseId lease = {};
  kv::TokenId owner = {};
  static constexpr std::string_view name = "row";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
    visit("revision", self.revision);
    kv::visit_extended(visit, "lease", self.lease, "owner", self.owner);
  }
  friend bool operator==(const Row&, const Row&) = default;
};

// What belongs to keys beside their values.
struct Belongings {
  Sessions sessions;
  FlatMap<std::string, Lock> locks;
  FlatMap<TransactionId, OpenTransaction> transactions;  // by their home
  static constexpr std::string_view name = "belongings";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("sessions", self.sessions);
    visit("locks", self.locks);
    visit("transactions", self.transactions);
  }
  friend bool operator==(const Belongings&, const Belongings&) = default;
};

struct Piece {
  Cursor from, to;
  std::vector<Row> rows;
  kv::Revision revision;                // the old owner's: the new one goes on above it
  bool caught_up = false;               // nothing has changed behind `to`
  std::optional<Belongings> last = {};  // it is frozen as well, so nothing will
  History history = {};                 // with the last one, for those who watch
  static constexpr std::string_view name = "piece";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("to", self.to);
    visit("rows", self.rows);
    visit("revision", self.revision);
    visit("caught_up", self.caught_up);
    visit("last", self.last);
    visit("history", self.history);
  }
  friend bool operator==(const Piece&, const Piece&) = default;
};

// Pending while it arrives, then Done.
struct Take {
  Move move;
  static constexpr std::string_view name = "take";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const Take&, const Take&) = default;
};
struct Lend {
  Move move;
  static constexpr std::string_view name = "lend";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const Lend&, const Lend&) = default;
};
// A Piece, from any state of the old owner since Lend: an older one only makes the tail longer.
struct ReadPiece {
  Move move;
  Cursor cursor;
  static constexpr std::string_view name = "read_piece";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("move", self.move);
    visit("cursor", self.cursor);
  }
  friend bool operator==(const ReadPiece&, const ReadPiece&) = default;
};
// Gone unless the piece begins where the last one ended.
struct Install {
  Move move;
  Piece piece;
  static constexpr std::string_view name = "install";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("move", self.move);
    visit("piece", self.piece);
  }
  friend bool operator==(const Install&, const Install&) = default;
};
struct Freeze {
  Move move;
  static constexpr std::string_view name = "freeze";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const Freeze&, const Freeze&) = default;
};
struct Publish {
  MapNumber move;
  static constexpr std::string_view name = "publish";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const Publish&, const Publish&) = default;
};
// Pending while keys are left.
struct Drop {
  Move move;
  static constexpr std::string_view name = "drop";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const Drop&, const Drop&) = default;
};
// Cancels a move at its source, which decides between this call and Freeze: Done, or Gone if the
// range is frozen. After Done, the map publishes the reversal, and the target drops its copy.
struct Recall {
  Move move;
  MapNumber reversal;
  static constexpr std::string_view name = "recall";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("move", self.move);
    visit("reversal", self.reversal);
  }
  friend bool operator==(const Recall&, const Recall&) = default;
};
struct EndMove {
  MapNumber move;
  static constexpr std::string_view name = "end_move";
  static constexpr void fields(auto& self, auto&& visit) { visit("move", self.move); }
  friend bool operator==(const EndMove&, const EndMove&) = default;
};

}  // namespace lockstep::groups
