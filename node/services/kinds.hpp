// The machines beside the store: what is known of each, whether this node runs it or not.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string_view>
#include <vector>

namespace lockstep::node {

// By their place on the wire: add at the end only.
enum class ServiceId : std::uint8_t { election, messages, files, groups };

// A service's own section in a backup (docs/reference/storage.md).
struct BackupSection {
  int place = 0;              // in the file, from 1; the store's section is 0
  std::string_view endpoint;  // the pages come from POST /v1/admin/backup/ENDPOINT
  // If the member answers 409, the backup goes on with this warning; {} stands for the member.
  // Empty: the backup fails.
  std::string_view warning;
};

// The figures that members report to each other for the memory budget.
enum class MemoryKind : std::uint8_t { keys, messages, guarded, files };

struct ServiceKind {
  // A constructor, so that a row which omits a field does not compile.
  constexpr ServiceKind(std::string_view its_name, std::string_view if_missing,
                        std::string_view its_title, std::string_view shared_settings,
                        std::optional<BackupSection> section, MemoryKind counts_as)
      : name(its_name),
        missing(if_missing),
        title(its_title),
        shared(shared_settings),
        backup(section),
        memory(counts_as) {}

  std::string_view name;                // in /v1/status, and of its folder below `data`
  std::string_view missing;             // what a node without it says
  std::string_view title;               // in sentences
  std::string_view shared;              // the settings that all voters must have alike
  std::optional<BackupSection> backup;  // none: Service::read_backup() gives the reason
  MemoryKind memory;                    // to which Service::memory_use() is added
};

namespace services {
inline constexpr ServiceKind kinds[] = {
    {"election", "this node runs no election; election.quorum turns it on", "election",
     "election.quorum, f, weights, id_weight or a public key",
     // A damaged audit database must not cost the operator the backup of the store.
     BackupSection{2, "audit",
                   "the backup's audit trail is incomplete; run lockstepctl audit verify on {}, or "
                   "choose another member with --at"},
     MemoryKind::guarded},
    {"messages", "this node keeps no messages; messages.mode turns them on", "message log",
     "messages.mode", BackupSection{1, "messages", ""}, MemoryKind::messages},
    {"files", "this node shares no files; files.mode turns that on", "file sharing", "",
     std::nullopt, MemoryKind::files},
    {"groups",
     "this cluster is not sharded; run lockstepctl shard, or set groups.shards or groups.count "
     "when you bootstrap a cluster",
     "groups", "", std::nullopt, MemoryKind::keys}};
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

// The services that have a section in a backup, in the order of the file.
inline std::vector<ServiceId> services_in_backup() {
  std::vector<ServiceId> found;
  for (std::size_t place = 0; place < enumerator_count(ServiceId{}); ++place) {
    if (services::kinds[place].backup) found.push_back(static_cast<ServiceId>(place));
  }
  std::sort(found.begin(), found.end(), [](ServiceId a, ServiceId b) {
    return kind_of(a).backup->place < kind_of(b).backup->place;
  });
  return found;
}

}  // namespace lockstep::node
