#include "node/cmd/lockstepctl/new_cluster.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "net/storage/folder.hpp"
#include "net/true_random.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::ctl {
namespace {

constexpr std::uint64_t terms_a_second = 10;  // more than any cluster has
constexpr std::int64_t clocks_apart = 3600;   // seconds

std::uint64_t seconds_since(const Origin& old) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(std::time(nullptr) - old.time, 0) +
                                    clocks_apart);
}

}  // namespace

NewCluster::NewCluster(const std::string& folder, NodeId member, const Origin& old,
                       OfflineServices services)
    : folder_(folder),
      member_(member),
      old_(old),
      elapsed_seconds_(seconds_since(old)),
      disk_(net::real_files(), {.folder = folder, .cluster = old.cluster, .node = member}, log_),
      services_(std::move(services)),
      records_(raft::LogIndex(old.index.value() + elapsed_seconds_ * entries_a_second),
               raft::Term(old.term.value() + elapsed_seconds_ * terms_a_second)) {
  for (const auto& service : services_) service->open(*this);
  if (store_.take_recovered().empty()) write(records_.bar());
  write(records_.begin({member, FolderId(disk_.segments().salt())},
                       raft::ClusterId(net::true_random() | 1), raft::newest_level));
}

net::MachineLog& NewCluster::open(node::ServiceId service) {
  return disk_.open(machine_id(service), {.folder = folder_ + "/" + std::string(name_of(service)),
                                          .cluster = old_.cluster,
                                          .node = member_});
}

void NewCluster::add(std::vector<kv::Saved>&& part, const std::set<kv::LeaseId>& kept_leases) {
  // Keys without a stamp get this revision. Older backups of sharded clusters have no stamps.
  for (kv::Saved& saved : part) {
    if (auto* revisions = std::get_if<kv::SavedRevisions>(&saved)) revisions->since = old_.index;
  }
  for (const auto& service : services_) service->read_store(part);
  write(records_.add(std::move(part), kept_leases));
}

void NewCluster::restore(node::ServiceId service, std::string_view page) {
  services_.at(static_cast<std::size_t>(service))->restore(*this, page);
}

void NewCluster::add_survivors() {
  for (const auto& service : services_) service->add_survivors(*this);
}

void NewCluster::finish() {
  for (const auto& service : services_) service->before_store_ends(*this);
  append(store_, records_.finish());
  for (const auto& service : services_) service->after_store_ends(*this);
  if (disk_.has_work()) flush();
  net::storage::replace_file(net::real_files(), folder_, node::restored_file,
                             "groups.* has not been applied yet\n");
}

void NewCluster::write(const raft::Record& record) {
  append(store_, record);
  flush();
}

void NewCluster::flush() {
  auto batch = disk_.take();
  disk_.write(batch);
  disk_.written(batch);
}

}  // namespace lockstep::ctl
