#include "node/cmd/lockstepctl/new_cluster.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "core/advanced_bully/records.hpp"
#include "core/groups/founding.hpp"
#include "core/leadership/token_agent.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/folder.hpp"
#include "net/true_random.hpp"
#include "node/services/records.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::ctl {
namespace {

// More than any cluster does. After a century the numbers are still exact in JSON.
constexpr std::uint64_t entries_a_second = 1'000'000, terms_a_second = 10;
// A member that is cut off uses up an epoch in each election.answer_timeout, and may have done so
// for weeks before the old state. It takes the others along when it returns.
constexpr std::uint64_t epochs_a_second = 100, unseen_epochs = 5'000'000;
constexpr std::int64_t clocks_apart = 3600;  // seconds

std::uint64_t seconds_since(const Origin& old) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(std::time(nullptr) - old.time, 0) +
                                    clocks_apart);
}

void append_record(net::MachineLog& log, const auto& record) {
  std::string bytes;
  wire::encode(record, bytes);
  log.append(bytes);
}

}  // namespace

NewCluster::NewCluster(const std::string& folder, NodeId member, const Origin& old)
    : folder_(folder),
      member_(member),
      old_(old),
      elapsed_seconds_(seconds_since(old)),
      disk_(net::real_files(), {.folder = folder, .cluster = old.cluster, .node = member}, log_),
      records_(raft::LogIndex(old.index.value() + elapsed_seconds_ * entries_a_second),
               raft::Term(old.term.value() + elapsed_seconds_ * terms_a_second)) {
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
    if (const auto* fences = std::get_if<kv::Fences>(&saved)) {
      const kv::Granted latest = fences->granted(leadership::election_issuer);
      if (latest.holder != nobody) note_epoch(latest.newest.epoch);
    }
  }
  write(records_.add(std::move(part), kept_leases));
}

void NewCluster::add_messages(std::vector<lamport::Record>&& part) {
  disk_.begin_format_2();
  for (lamport::Record& record : part) {
    if (auto* summary = std::get_if<lamport::Summary>(&record))
      summary->bound =
          lamport::LamportTime(summary->bound.value() + elapsed_seconds_ * entries_a_second);
    append_record(messages_, record);
  }
  flush();
}

void NewCluster::add_audit(const std::vector<audit::Record>& part) {
  if (!audit_) audit_.emplace(folder_ + "/audit.db", node::AuditOwner{old_.cluster, member_});
  std::vector<audit::Event> events;
  for (const audit::Record& record : part) {
    if (const auto* event = std::get_if<audit::Event>(&record))
      events.push_back(*event);
    else if (std::get<audit::Snapshot>(record).sequence != audit::Sequence())
      audit_->begin_after(std::get<audit::Snapshot>(record));
  }
  audit_->append(events);
}

// The lost members may have reached later Lamport times than the survivors have.
void NewCluster::add_services(SurvivingServices&& services) {
  constexpr std::uint64_t batch_bytes = std::uint64_t{1024} * 1024;
  if (services.epoch) note_epoch(*services.epoch);
  if (!services.messages) return;
  disk_.begin_format_2();
  std::uint64_t flushed = messages_.bytes_so_far();
  for (const lamport::Record& record : services.messages->take_records()) {
    append_record(messages_, record);
    if (messages_.bytes_so_far() < flushed + batch_bytes) continue;
    flushed = messages_.bytes_so_far();
    flush();
  }
  const lamport::LamportTime later(services.messages->bound().value() +
                                   elapsed_seconds_ * entries_a_second);
  append_record(messages_, lamport::Record(lamport::ClockBound{later}));
}

void NewCluster::note_epoch(Epoch epoch) { epoch_ = std::max(epoch_.value_or(Epoch()), epoch); }

void NewCluster::finish() {
  if (audit_) note_epoch(audit_->trail().state().epoch);
  if (epoch_) {
    const Epoch later(epoch_->value() + unseen_epochs + elapsed_seconds_ * epochs_a_second);
    disk_.begin_format_2();
    if (audit_) append_record(election_, advanced_bully::Record(audit_->trail().snapshot()));
    append_record(election_, advanced_bully::Record(advanced_bully::Ruled{later, member_}));
  }
  append_record(store_, records_.finish());
  drop_groups();
  net::storage::replace_file(net::real_files(), folder_, node::restored_file,
                             "groups.* has not been applied yet\n");
}

// In the same write as the store's last record, so that the keys are never in both or in neither.
void NewCluster::drop_groups() {
  const auto kept =
      groups::by_group(node::decode_records<groups::Record>(groups_.take_recovered()));
  for (const auto& one : kept) append_record(groups_, groups::Record{one.first, {}, {}});
  flush();
  if (net::real_files().exists(folder_ + "/" + node::first_map))
    net::real_files().remove_durably(folder_, node::first_map);
  if (kept.empty()) return;
  groups_.release(groups_.durable() + 1);
  disk_.record_releases();
  flush();
}

void NewCluster::write(const raft::Record& record) {
  append_record(store_, record);
  flush();
}

void NewCluster::flush() {
  auto batch = disk_.take();
  disk_.write(batch);
  disk_.written(batch);
}

}  // namespace lockstep::ctl
