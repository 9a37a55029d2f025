// Errands: the calls that a group's state asks of whoever leads it, to carry moves, transactions
// and changes of members to their end.
//
// An errand keeps nothing that matters. When it ends early, or its leader does, the next look at
// the state begins it anew; two that run side by side do no harm.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/groups/config.hpp"
#include "core/groups/state.hpp"

namespace lockstep::groups {

// What tells an errand from all others of a node.
struct Duty {
  enum class Kind : std::uint8_t {
    steer,
    clean,
    fetch,
    gather,
    complete,
    inquire,
    touch,
    place,
    recall,
    divide
  };
  GroupId group;
  Kind kind = Kind::touch;
  std::uint64_t number = 0;  // of the move or of the group, or the lock's ticket
  TransactionId transaction = {};
  std::string key = {};  // of the lock, or the first of the shard
  friend bool operator==(const Duty&, const Duty&) = default;
  friend std::strong_ordering operator<=>(const Duty&, const Duty&) = default;
};

// Locks with a ticket up to `old_locks` have been there for so long that their home is asked.
[[nodiscard]] std::vector<Duty> duties_of(GroupId group, const State& state,
                                          kv::Revision old_locks);

// A move is cancelled when its target has not answered for this many times Config::patience().
inline constexpr std::uint32_t timeouts_before_cancel = 50;

class Errand {
 public:
  // REQUIRES: a duty of that state, to touch the group, or to divide a shard of its map.
  // With `uses_patches`, a procedure's decision holds patches instead of whole values.
  Errand(Duty duty, const State& state, std::uint32_t level = 0, NodeId self = nobody,
         bool uses_patches = false);

  [[nodiscard]] const Duty& duty() const { return duty_; }
  [[nodiscard]] Call first() const;
  // After the outcome of the latest call, or none; nothing: it has ended.
  [[nodiscard]] std::optional<Call> next(std::optional<Outcome> outcome);

  // No time, unless that call is one more piece of bulk, which nobody waits for. `worked` is how
  // long the previous piece took.
  [[nodiscard]] Duration rest_before(const Call& next, const Config& config, bool has_clients,
                                     Duration worked = {}) const;
  // Like rest_before(), and measures the time of each piece.
  [[nodiscard]] Duration pace(Instant now, const Call& next, const Config& config,
                              bool has_clients);

  friend bool operator==(const Errand&, const Errand&) = default;

 private:
  [[nodiscard]] std::optional<Call> last(Call call);
  [[nodiscard]] bool is_paced(const Call& next) const;
  [[nodiscard]] std::optional<Call> divide(const std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> fetch(const std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> gather(std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> check_fence(const std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> ask_for_lock();
  [[nodiscard]] std::optional<Call> check_lock(const std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> give_way();
  [[nodiscard]] std::optional<Call> unlock(const std::optional<Outcome>& outcome);
  [[nodiscard]] std::optional<Call> conclude();
  [[nodiscard]] std::optional<Call> complete(const std::optional<Outcome>& outcome);

  Duty duty_;
  std::uint32_t level_;  // of the cluster
  bool ends_ = false;    // with the latest call

  Call only_;  // of those that have no more than it and what follows from its outcome

  std::optional<ChangeMap> claim_;  // of a forming group

  Move move_;
  std::uint32_t timeouts_ = 0;  // in a row, at the move's target
  Cursor cursor_;
  std::optional<Instant> resumed_;   // after the latest rest
  std::uint64_t fetched_bytes_ = 0;  // of the latest piece's values
  bool freezes_ = false;             // after the latest call

  OpenTransaction transaction_;    // of its decision, what is not handed out yet
  std::vector<std::string> keys_;  // that are not locked yet
  std::vector<LockedKey> locked_;
  bool has_skipped_ = false;  // a key whose group does not answer

  std::optional<LockedKey> fence_key_;  // is checked without being locked
  std::uint32_t lock_checks_ = 0;
  bool gives_way_ = false;  // to a transaction that may write that key

  bool uses_patches_;
};

}  // namespace lockstep::groups
