// The state that HotStuff replicates for clients: keys and values, and the latest result on each
// lane of each client (core/quorum/request_schedule.hpp).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/fields.hpp"
#include "core/hotstuff/operation.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

struct LatestResult {
  NodeId client;
  std::uint64_t timestamp = 0;
  // The value that a get found, or the empty text if a cas has swapped. Otherwise none.
  std::optional<std::string> result;
  LOCKSTEP_FIELDS(LatestResult, client, timestamp, result);
};

struct StoreSnapshot {
  std::vector<std::pair<std::string, std::string>> values;  // sorted by key
  std::vector<LatestResult> results;                        // sorted by lane
  LOCKSTEP_FIELDS(StoreSnapshot, values, results);
};

class ReplicatedStore {
 public:
  ReplicatedStore() = default;
  explicit ReplicatedStore(const StoreSnapshot& snapshot);

  // Null unless this operation, or a later one of its lane, has been executed.
  [[nodiscard]] const LatestResult* executed(quorum::Lane lane, std::uint64_t timestamp) const;
  // REQUIRES: executed() is null for the operation.
  const LatestResult& execute(const ClientOperation& operation);
  [[nodiscard]] StoreSnapshot snapshot() const;

  friend bool operator==(const ReplicatedStore&, const ReplicatedStore&) = default;

 private:
  std::optional<std::string> apply(const ClientOperation& operation);

  std::map<std::string, std::string, std::less<>> values_;
  std::map<quorum::Lane, LatestResult> results_;
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
