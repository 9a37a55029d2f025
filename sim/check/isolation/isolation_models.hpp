// The consistency models for transactions, under the names that Elle gives them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace lockstep::sim::maelstrom {

// The levels from `read_atomic` on are those of Cerone, Bernardi and Gotsman (2015). Each of them
// includes `read_atomic`, and every level after `read_committed` includes that one.
enum class IsolationLevel : std::uint8_t {
  read_uncommitted,
  read_committed,
  cursor_stability,
  atomic_view,
  read_atomic,
  update_atomic,
  causal,
  parallel_snapshot,
  prefix,
  snapshot,
  serializable
};

// The acknowledged transactions that a new transaction must follow: none, its client's, or all.
enum class Recency : std::uint8_t { none, session, real_time };

struct IsolationModel {
  std::string_view name;
  IsolationLevel level = IsolationLevel::serializable;
  Recency recency = Recency::none;
  std::string_view checked_as = {};  // set if only this weaker model is checked

  // Whether a transaction sees a prefix of the commit order, so that cycles with rw edges matter.
  [[nodiscard]] bool reads_prefixes() const { return level >= IsolationLevel::prefix; }
  [[nodiscard]] bool forbids_lost_updates() const;
};

// The models that differ from each other, without synonyms.
[[nodiscard]] std::span<const IsolationModel> distinct_models();
[[nodiscard]] std::span<const IsolationModel> all_models();

}  // namespace lockstep::sim::maelstrom
