// Stamps: of each key its revision, its lease and whose it is; and what all of that weighs.
//
// Revisions begin with an entry of the log. What was there by then has that entry's revision and
// is anybody's, so servers agree on it whatever their snapshots held.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/flat_map.hpp"
#include "core/kv/saved.hpp"
#include "core/kv/scan.hpp"

namespace lockstep::kv {

// About what they take in memory. Entries are judged by these: they are part of the log's format.
[[nodiscard]] constexpr std::uint64_t weight_of(std::string_view key, std::uint64_t value_bytes) {
  return 256 + 2 * key.size() + value_bytes;
}
inline constexpr std::uint64_t lease_weight = 256;

class Stamps {
 public:
  // 0: revisions have not begun.
  [[nodiscard]] Revision since() const { return since_; }
  void begin(Revision since) { since_ = since; }

  // REQUIRES: the key is in the store.
  [[nodiscard]] Stamp of(std::string_view key) const;
  // Gives each item its revision and lease, with one search for all. REQUIRES: their keys follow
  // one another in the store.
  void fill_in(std::vector<Item>& items) const;
  // The keys that were written after this revision, each with its own revision.
  [[nodiscard]] std::vector<std::pair<std::string, Revision>> newer_than(Revision revision) const;
  // What it was before, if the key was in the store.
  Stamp exchange(const std::string& key, const Stamp& stamp);
  Stamp erase(const std::string& key);

  void charge(TokenId owner, std::uint64_t weight);
  void refund(TokenId owner, std::uint64_t weight);
  [[nodiscard]] std::uint64_t weight() const { return weight_; }
  [[nodiscard]] std::uint64_t weight(TokenId owner) const;
  [[nodiscard]] const FlatMap<TokenId, std::uint64_t>& weights() const { return weights_; }

  // As those of Store.
  void begin_scan(std::size_t purpose);
  [[nodiscard]] std::vector<Saved> next_part(std::size_t bytes, std::size_t purpose);
  void end_scan(std::size_t purpose) { scans_.at(purpose).reset(); }

  friend bool operator==(const Stamps&, const Stamps&) = default;

 private:
  friend CheckpointAccess;

  Stamp leave(const std::string& key, const std::string* encoded);

  Revision since_;
  Data encoded_;  // each a Stamp, in the form that a Scan works on
  std::uint64_t weight_ = 0;
  FlatMap<TokenId, std::uint64_t> weights_;  // of tokens that own something
  std::array<std::optional<Scan>, 2> scans_;
};

}  // namespace lockstep::kv
