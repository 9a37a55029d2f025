// ETags: ETags, positions and the ids of leases, as clients hold them.
//
// "CLUSTER-GROUP-INDEX". An index alone would be good again after a restore, or for a key that has
// moved to another group's log; so far there is one group, 0.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"

namespace lockstep::node {

class ETags {
 public:
  // No entry has this index: no key has that revision, and no lease that id.
  static constexpr std::uint64_t foreign = UINT64_MAX;

  explicit ETags(raft::ClusterId cluster) : cluster_(cluster) {}

  template <class Tag>
  [[nodiscard]] std::string text(Strong<Tag> index) const {
    std::string out;
    append(index.value(), out);
    return out;
  }
  [[nodiscard]] std::string etag(std::uint64_t index) const;  // in quotes
  void append(std::uint64_t index, std::string& out) const;
  // With or without quotes. `foreign` for one of another cluster or group; nothing: it is no mark.
  [[nodiscard]] std::optional<std::uint64_t> index_in(std::string_view text) const;

 private:
  raft::ClusterId cluster_;
};

}  // namespace lockstep::node
