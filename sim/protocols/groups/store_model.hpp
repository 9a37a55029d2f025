// StoreModel: the keys of all groups as one store, in which a transaction takes effect when it is
// decided. It checks the size limits, and remembers a fingerprint of each state for backups.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/groups/state.hpp"
#include "sim/protocols/store/check/findings.hpp"

namespace lockstep::sim::sharded {

class StoreModel {
 public:
  explicit StoreModel(kv::Amount limits) : limits_(limits) {}

  // The call was committed, and left its group in this state.
  void applied(Instant now, const groups::State& state, const groups::Call& call,
               store::Findings& findings);
  // The limit is exact only while every group answers.
  void ignore_store_limit() { limits_.store = 0; }

  [[nodiscard]] std::size_t version() const { return fingerprints_.size() - 1; }
  // Whether the model had exactly these keys at that version or a later one.
  [[nodiscard]] bool was_equal(const kv::Store& store, std::size_t since) const;

 private:
  struct Row {
    std::string value;
    kv::Stamp stamp;
  };

  void write(const std::string& key, std::optional<Row> row);
  void copy(const std::string& key, const groups::Shards& shards);
  void decided(const groups::TransactionId& id, const groups::Shards& shards);
  void mapped(const groups::ShardMap& map);
  void check_limits(Instant now, store::Findings& findings) const;

  kv::Amount limits_;
  std::map<std::string, Row> rows_;
  std::map<kv::TokenId, std::uint64_t> owned_;
  std::set<groups::TransactionId> decided_;
  std::vector<std::uint64_t> fingerprints_{0};
};

}  // namespace lockstep::sim::sharded
