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
  std::string_view title;    // in sentences
  std::string_view shared;   // the settings that all voters must have alike
};

namespace services {
inline constexpr ServiceKind kinds[] = {
    {"election", "this node runs no election; election.quorum turns it on", "election",
     "election.quorum, f, weights, id_weight or a public key"},
    {"messages", "this node keeps no messages; messages.mode turns them on", "message log",
     "messages.mode"},
    {"files", "this node shares no files; files.mode turns that on", "file sharing", ""},
    {"groups",
     "this cluster is not sharded; run lockstepctl shard, or set groups.shards or groups.count "
     "when you bootstrap a cluster",
     "groups", ""}};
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
