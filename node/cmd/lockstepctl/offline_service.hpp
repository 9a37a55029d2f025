// OfflineService: what `restore` and `recover` need from each service beside the store. No member
// has a default, so each service has to decide. A running member uses node/services/service.hpp.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/kv/saved.hpp"

namespace lockstep::ctl {

class NewCluster;

// The members are in the order in which they are called.
class OfflineService {
 public:
  using Folders = std::vector<std::string>;

  virtual ~OfflineService() = default;

  // For recover; changes nothing. `chosen` is the one of `folders` that becomes the new cluster.
  // Returns what it gains from the others, such as "3 messages", or an empty string. Throws Stop.
  [[nodiscard]] virtual std::string read_survivors(const std::string& chosen,
                                                   const Folders& folders) = 0;
  // Opens the service's log if it will be written. Nothing has been written yet.
  virtual void open(NewCluster& cluster) = 0;
  // Sees each part of the old store.
  virtual void read_store(const std::vector<kv::Saved>& part) = 0;
  // For restore: a checked page of the service's node::BackupSection.
  virtual void restore(NewCluster& cluster, std::string_view page) = 0;
  // For recover: writes what read_survivors() has found.
  virtual void add_survivors(NewCluster& cluster) = 0;
  // The store's last record makes the directory a new cluster. Records that these two append go
  // into the same write, before and after that record.
  virtual void before_store_ends(NewCluster& cluster) = 0;
  virtual void after_store_ends(NewCluster& cluster) = 0;
};

using OfflineServices = std::vector<std::unique_ptr<OfflineService>>;

// One for each node::ServiceId, in that order.
[[nodiscard]] OfflineServices offline_services();

}  // namespace lockstep::ctl
