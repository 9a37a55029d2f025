// Shards: the state of a group that holds keys. A kv::Store with the values, and beside it which
// ranges the group serves since which number, what is on its way in or out, sessions, locks and the
// transactions that are at home here.
//
// Promises that equal calls in equal order give equal states and outcomes, that it reads and writes
// a key only while it serves it and nobody has locked it, and that the number of a key never falls.
// A key keeps its revision and its lease when it moves (scans.hpp).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/groups/calls.hpp"
#include "core/groups/tail.hpp"
#include "core/kv/store.hpp"

namespace lockstep::groups {

// absent -> arriving -> serving -> leaving -> frozen -> absent. What is leaving is still served.
enum class Stage : std::uint8_t { absent, arriving, serving, leaving, frozen };
[[nodiscard]] std::string_view name_of(Stage stage);
constexpr std::size_t enumerator_count(Stage /*any*/) { return 5; }

struct Holding {
  Stage stage = Stage::absent;
  MapNumber number;  // of the latest move that concerned it here
  GroupId to;        // where that move goes
  static constexpr std::string_view name = "holding";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("stage", self.stage);
    visit("number", self.number);
    visit("to", self.to);
  }
  friend bool operator==(const Holding&, const Holding&) = default;

  [[nodiscard]] bool is_served() const {
    return stage == Stage::serving || stage == Stage::leaving;
  }
};

struct Arrival {
  Move move;
  Cursor cursor;
  static constexpr std::string_view name = "arrival";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("move", self.move);
    visit("cursor", self.cursor);
  }
  friend bool operator==(const Arrival&, const Arrival&) = default;
};

// All but the store and the tails.
struct Tables {
  kv::Revision revision;  // in the map group: the limit of the revision clock
  Intervals<Holding> holdings;
  FlatMap<MapNumber, Arrival> arrivals;
  Belongings belongings;
  static constexpr std::string_view name = "tables";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("holdings", self.holdings);
    visit("arrivals", self.arrivals);
    visit("belongings", self.belongings);
  }
  friend bool operator==(const Tables&, const Tables&) = default;
};

// Of the changes that go with a range: nobody serves it while they travel.
inline constexpr std::uint64_t history_bytes = std::uint64_t{512} * 1024;

// The rows of a move's next piece, from a store that is at `revision`.
[[nodiscard]] Piece next_piece(const kv::Store& store, const Tail& tail, kv::Revision revision,
                               const ReadPiece& asked, std::size_t bytes);

class Shards {
 public:
  using SavedTails = FlatMap<MapNumber, std::vector<Tail::Change>>;

  Shards(GroupId self, SessionLimits limits);

  // The outcome of a call that needs no entry. Whatever this says of an older state of the group is
  // still true, or a refusal.
  [[nodiscard]] std::optional<Outcome> settled(const Call& call) const;
  // A read; a piece has about so many bytes. `feed`, here and below, is this state's.
  [[nodiscard]] Outcome look(const Call& call, std::size_t bytes, const Feed& feed) const;
  // A call that is not for such a group changes nothing.
  Outcome apply(const Call& call, Feed& feed);
  void raise_to(kv::Revision floor) { tables_.revision = std::max(tables_.revision, floor); }

  [[nodiscard]] const Tables& tables() const { return tables_; }
  [[nodiscard]] const kv::Store& store() const { return store_; }
  [[nodiscard]] bool serves(const std::string& key) const {
    return tables_.holdings.at(key).is_served();
  }
  // The range up to its first key that is not served. REQUIRES: serves(range.from).
  [[nodiscard]] KeyRange served_part(const KeyRange& range) const;
  // The lowest ticket in the range. A lock's transaction may have any revision above its ticket.
  [[nodiscard]] std::optional<kv::Revision> oldest_lock(const KeyRange& range) const;
  [[nodiscard]] Belongings belongings_of(const KeyRange& range) const;
  // That it has keys of, or has had; ascending.
  [[nodiscard]] std::vector<kv::LeaseId> leases() const;

  // For snapshots: tables() and these when a scan of the store begins, then its parts.
  [[nodiscard]] SavedTails tails() const;
  [[nodiscard]] kv::Store& scanned_store() { return store_; }
  void restore(Tables tables, const SavedTails& tails);

  friend bool operator==(const Shards&, const Shards&) = default;

 private:
  // shards.cpp
  [[nodiscard]] std::optional<Outcome> refusal(const std::string& key) const;
  [[nodiscard]] std::optional<Outcome> settled_write(const kv::ClientRequest& request) const;
  [[nodiscard]] Outcome read(const kv::ClientRequest& request) const;
  [[nodiscard]] bool serves_all(const std::vector<std::string>& keys) const;
  Outcome perform(const Found& found);
  Outcome perform(const kv::ClientRequest& request, Feed& feed);
  void write(Row row, kv::Feed* feed = nullptr);
  void changed(const std::string& key);
  void remember(const kv::ClientRequest& request, const std::string& key, const kv::Result& result);

  // shards_moves.cpp
  [[nodiscard]] bool has_reached(const Move& move, Stage stage) const;
  [[nodiscard]] std::optional<Outcome> settled_step(const Call& call) const;
  [[nodiscard]] Outcome piece(const ReadPiece& asked, std::size_t bytes, const Feed& feed) const;
  void enter(const Move& move, Stage stage);
  Outcome perform(const Take& asked);
  Outcome perform(const Lend& asked);
  Outcome perform(const Install& asked, Feed& feed);
  Outcome perform(const Freeze& asked);
  Outcome perform(const Drop& asked);
  Outcome perform(const Recall& asked);

  // shards_transactions.cpp
  [[nodiscard]] const TransactionId* underway(const kv::ClientRequest& request,
                                              const std::string& home) const;
  [[nodiscard]] bool may_lock(const TransactionId& id, const std::string& key) const;
  [[nodiscard]] Outcome answer(const AskWrites& asked) const;
  Outcome perform(const Prepare& asked);
  Outcome perform(const CheckLock& asked);
  Outcome perform(const Decide& asked);
  Outcome perform(const Abort& asked);
  Outcome perform(const Commit& asked, Feed& feed);
  Outcome perform(const Forget& asked);
  Outcome perform(const Release& asked);

  // shards_scans.cpp
  [[nodiscard]] KeyRange unlocked_part(const KeyRange& range) const;
  [[nodiscard]] Outcome scan(const Scan& asked, const Feed& feed) const;
  [[nodiscard]] Outcome list(const KeyRange& part, const kv::Range& wish) const;
  [[nodiscard]] Outcome list(const KeyRange& part, KeysOf wish) const;
  [[nodiscard]] Outcome weigh(const Weigh& asked) const;
  [[nodiscard]] std::vector<std::string> writable_keys_of(kv::LeaseId lease) const;
  [[nodiscard]] std::optional<Outcome> settled_end(kv::LeaseId lease) const;
  Outcome perform(const Raise& asked);
  Outcome perform(const EndLease& asked, Feed& feed);

  GroupId self_;
  SessionLimits limits_;
  Tables tables_;
  FlatMap<MapNumber, Tail> tails_;  // of what is leaving or frozen
  kv::Store store_;
};

}  // namespace lockstep::groups
