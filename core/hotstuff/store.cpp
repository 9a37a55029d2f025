#include "core/hotstuff/store.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

ReplicatedStore::ReplicatedStore(const StoreSnapshot& snapshot)
    : values_(snapshot.values.begin(), snapshot.values.end()) {
  for (const LatestResult& latest : snapshot.results)
    results_[quorum::lane_of(latest.client, latest.timestamp)] = latest;
}

const LatestResult* ReplicatedStore::executed(quorum::Lane lane, std::uint64_t timestamp) const {
  const auto found = results_.find(lane);
  return found != results_.end() && found->second.timestamp >= timestamp ? &found->second : nullptr;
}

const LatestResult& ReplicatedStore::execute(const ClientOperation& operation) {
  return results_[operation.lane()] = {operation.client, operation.timestamp, apply(operation)};
}

std::optional<std::string> ReplicatedStore::apply(const ClientOperation& operation) {
  using Verb = ClientOperation::Verb;
  const auto found = values_.find(operation.key);
  const bool exists = found != values_.end();
  const auto value = [&]() -> std::string& {
    return exists ? found->second : values_[std::string(operation.key)];
  };
  switch (operation.verb) {
    case Verb::get: return exists ? std::optional(found->second) : std::nullopt;
    case Verb::put: value() = operation.value; break;
    case Verb::append: value() += operation.value; break;
    case Verb::erase:
      if (exists) values_.erase(found);
      break;
    case Verb::cas:
      if (exists ? operation.expected != found->second : operation.expected.has_value()) break;
      value() = operation.value;
      return "";
  }
  return std::nullopt;
}

StoreSnapshot ReplicatedStore::snapshot() const {
  StoreSnapshot snapshot{{values_.begin(), values_.end()}, {}};
  snapshot.results.reserve(results_.size());
  for (const auto& [lane, latest] : results_) snapshot.results.push_back(latest);
  return snapshot;
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
