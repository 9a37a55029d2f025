// The machines beside the store: what is known of each, whether this node runs it or not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string_view>

namespace lockstep::node {

// By their place on the wire: add at the end only.
enum class ServiceId : std::uint8_t { election, messages, files, groups };

struct ServiceKind {
  std::string_view name;     // in /v1/status, and of its folder below `data`
  std::string_view missing;  // what a node without it says
};

namespace services {
inline constexpr ServiceKind kinds[] = {
    {"election", "this node runs no election; election.quorum turns it on"},
    {"messages", "this node keeps no messages; messages.mode turns them on"},
    {"files", "this node shares no files; files.mode turns that on"},
    {"groups",
     "this cluster is not sharded; run lockstepctl shard, or set groups.shards or groups.count "
     "when you bootstrap a cluster"}};
}  // namespace services

constexpr std::size_t enumerator_count(ServiceId) { return std::size(services::kinds); }
constexpr const ServiceKind& kind_of(ServiceId service) {
  return services::kinds[static_cast<std::size_t>(service)];
}
// In the node's log, behind the store.
constexpr std::uint32_t machine_id(ServiceId service) {
  return static_cast<std::uint32_t>(service) + 2;
}
constexpr std::string_view name_of(ServiceId service) { return kind_of(service).name; }

}  // namespace lockstep::node
