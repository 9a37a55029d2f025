// The replicated contents of the store and of the groups: keys with their values, revisions, leases
// and owners, guarded values, fencing grants, access tokens, the shard map and each group's ranges.
//
// Every write gives its item a new revision or token, so an item that has gone does not come back.
#pragma once

#include "core/groups/node.hpp"
#include "core/kv/replica.hpp"
#include "node/services/contents.hpp"
#include "node/services/driver.hpp"

namespace lockstep::node {

[[nodiscard]] ContentRange extent_of(const kv::Store& store);
// Without position and era. `head` is the digest of one more item, which precedes the others.
[[nodiscard]] ContentSample sample_of(const kv::Store& store, std::uint64_t head,
                                      const ContentRange& range, SampleLimit limit);

// One part, whose position is the applied index.
class StoreContents final : public ReplicatedContents {
 public:
  explicit StoreContents(const kv::Replica& replica) : replica_(replica) {}

  [[nodiscard]] std::vector<ContentPart> parts() const override;
  [[nodiscard]] std::optional<ContentRange> extent(std::uint64_t part) const override;
  [[nodiscard]] std::optional<ContentSample> sample(std::uint64_t part, const ContentRange& range,
                                                    std::uint64_t least_position,
                                                    SampleLimit limit) const override;

 private:
  const kv::Replica& replica_;
};

// One part for each group that has a replica here.
class GroupContents final : public ReplicatedContents {
 public:
  explicit GroupContents(const ServiceDriver<groups::Node>& driver) : driver_(driver) {}

  [[nodiscard]] std::vector<ContentPart> parts() const override;
  [[nodiscard]] std::optional<ContentRange> extent(std::uint64_t part) const override;
  [[nodiscard]] std::optional<ContentSample> sample(std::uint64_t part, const ContentRange& range,
                                                    std::uint64_t least_position,
                                                    SampleLimit limit) const override;

 private:
  [[nodiscard]] const groups::Replica* replica_of(std::uint64_t part) const;

  const ServiceDriver<groups::Node>& driver_;
};

}  // namespace lockstep::node
