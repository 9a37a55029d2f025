#include "node/cmd/lockstepctl/offline_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "core/advanced_bully/records.hpp"
#include "core/groups/founding.hpp"
#include "core/leadership/token_agent.hpp"
#include "net/storage/folder.hpp"
#include "net/storage/inspect.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/merged_messages.hpp"
#include "node/cmd/lockstepctl/new_cluster.hpp"
#include "node/services/election/audit/database.hpp"
#include "node/services/records.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::ctl {
namespace {

// Oldest first, and perhaps with released ones. The service's log may begin in a folder of its own.
template <class Record>
std::vector<Record> service_records(const std::string& folder, node::ServiceId service) try {
  namespace storage = net::storage;
  std::map<std::uint64_t, std::string> numbered;
  if (const std::string own = fmt::format("{}/{}", folder, name_of(service));
      storage::has_segments(own)) {
    for (std::string& bytes : storage::contents(own).records)
      numbered.emplace(numbered.size() + 1, std::move(bytes));
  }
  const auto keep = [&](const storage::Tagged& record, std::uint32_t /*format*/) {
    if (record.machine == machine_id(service)) numbered[record.number] = record.bytes;
    return std::optional<std::string>();
  };
  const storage::Verdict verdict = storage::dump_shared(folder, keep, [](std::string_view) {});
  if (verdict.kind != storage::Verdict::Kind::ok &&
      verdict.kind != storage::Verdict::Kind::torn_tail)
    throw std::runtime_error(verdict.text);
  std::vector<Record> records;
  for (auto& [number, bytes] : numbered)
    records.push_back(node::decode_record<Record>(std::exchange(bytes, {}), number));
  return records;
} catch (const std::runtime_error& error) {
  throw Stop(exit_no_input, fmt::format("{}: {}", folder, error.what()));
}

// Keeps the audit trail, and begins above every epoch that the old election can have reached.
class OfflineElection final : public OfflineService {
 public:
  // A member that was cut off has voted in epochs that nobody led.
  std::string read_survivors(const std::string& /*chosen*/, const Folders& folders) override {
    for (const std::string& folder : folders) {
      for (const advanced_bully::Record& record :
           service_records<advanced_bully::Record>(folder, kind)) {
        Epoch epoch;
        if (const auto* ruled = std::get_if<advanced_bully::Ruled>(&record)) epoch = ruled->epoch;
        if (const auto* voted = std::get_if<advanced_bully::Voted>(&record))
          epoch = voted->vote.ballot.epoch;
        note_epoch(epoch);
      }
    }
    return {};
  }

  void open(NewCluster& cluster) override { log_ = &cluster.open(kind); }

  void read_store(const std::vector<kv::Saved>& part) override {
    for (const kv::Saved& saved : part) {
      const auto* const fences = std::get_if<kv::Fences>(&saved);
      if (fences == nullptr) continue;
      const kv::Granted latest = fences->granted(leadership::election_issuer);
      if (latest.holder != nobody) note_epoch(latest.newest.epoch);
    }
  }

  void restore(NewCluster& cluster, std::string_view page) override {
    if (!audit_)
      audit_.emplace(cluster.folder() + "/audit.db",
                     node::AuditOwner{cluster.origin().cluster, cluster.member()});
    const auto records = wire::decode<std::vector<audit::Record>>(page).value();
    std::vector<audit::Event> events;
    for (const audit::Record& record : records) {
      if (const auto* event = std::get_if<audit::Event>(&record))
        events.push_back(*event);
      else if (std::get<audit::Snapshot>(record).sequence != audit::Sequence())
        audit_->begin_after(std::get<audit::Snapshot>(record));
    }
    audit_->append(events);
  }

  void add_survivors(NewCluster& /*keeps_its_own_trail*/) override {}

  void before_store_ends(NewCluster& cluster) override {
    // A member that is cut off uses up an epoch in each election.answer_timeout, and may have done
    // so for weeks before the old state. It takes the others along when it returns.
    constexpr std::uint64_t epochs_a_second = 100, unseen_epochs = 5'000'000;
    if (audit_) note_epoch(audit_->trail().state().epoch);
    if (!epoch_) return;
    const Epoch later(epoch_->value() + unseen_epochs +
                      cluster.elapsed_seconds() * epochs_a_second);
    cluster.disk().begin_format_2();
    if (audit_) NewCluster::append(*log_, advanced_bully::Record(audit_->trail().snapshot()));
    NewCluster::append(*log_,
                       advanced_bully::Record(advanced_bully::Ruled{later, cluster.member()}));
  }

  void after_store_ends(NewCluster& /*cluster*/) override {}

 private:
  static constexpr node::ServiceId kind = node::ServiceId::election;

  void note_epoch(Epoch epoch) { epoch_ = std::max(epoch_.value_or(Epoch()), epoch); }

  net::MachineLog* log_ = nullptr;
  std::optional<node::AuditDatabase> audit_;
  std::optional<Epoch> epoch_;  // the highest that is known; none: there was no election
};

// Keeps the messages with their stamps, and sets the clock beyond the old cluster's.
class OfflineMessages final : public OfflineService {
 public:
  std::string read_survivors(const std::string& chosen, const Folders& folders) override {
    bool has_records = false;
    const auto records_in = [&has_records](const std::string& folder) {
      auto records = service_records<lamport::Record>(folder, kind);
      has_records = has_records || !records.empty();
      return records;
    };
    MergedMessages merged(records_in(chosen));
    for (const std::string& folder : folders) {
      if (folder != chosen) merged.add(records_in(folder));
    }
    const std::uint64_t added = merged.added_entries();
    if (has_records) merged_.emplace(std::move(merged));
    return added == 0 ? "" : fmt::format("{} messages", added);
  }

  void open(NewCluster& cluster) override { log_ = &cluster.open(kind); }
  void read_store(const std::vector<kv::Saved>& /*has_no_messages*/) override {}

  void restore(NewCluster& cluster, std::string_view page) override {
    cluster.disk().begin_format_2();
    auto records = wire::decode<std::vector<lamport::Record>>(page).value();
    for (lamport::Record& record : records) {
      if (auto* summary = std::get_if<lamport::Summary>(&record))
        summary->bound = beyond(summary->bound, cluster);
      NewCluster::append(*log_, record);
    }
    cluster.flush();
  }

  void add_survivors(NewCluster& cluster) override {
    constexpr std::uint64_t batch_bytes = std::uint64_t{1024} * 1024;
    if (!merged_) return;
    cluster.disk().begin_format_2();
    std::uint64_t flushed = log_->bytes_so_far();
    for (const lamport::Record& record : merged_->take_records()) {
      NewCluster::append(*log_, record);
      if (log_->bytes_so_far() < flushed + batch_bytes) continue;
      flushed = log_->bytes_so_far();
      cluster.flush();
    }
    NewCluster::append(*log_,
                       lamport::Record(lamport::ClockBound{beyond(merged_->bound(), cluster)}));
  }

  void before_store_ends(NewCluster& /*cluster*/) override {}
  void after_store_ends(NewCluster& /*cluster*/) override {}

 private:
  static constexpr node::ServiceId kind = node::ServiceId::messages;

  // The lost members may have reached later Lamport times than the survivors or the backup have.
  static lamport::LamportTime beyond(lamport::LamportTime bound, const NewCluster& cluster) {
    return lamport::LamportTime(bound.value() +
                                cluster.elapsed_seconds() * NewCluster::entries_a_second);
  }

  net::MachineLog* log_ = nullptr;
  std::optional<MergedMessages> merged_;  // none: no survivor has run the message log
};

// Shared files and their index belong to one member. A backup omits them, and a survivor keeps its
// own as they are.
class OfflineFiles final : public OfflineService {
 public:
  std::string read_survivors(const std::string&, const Folders&) override { return {}; }
  void open(NewCluster&) override {}
  void read_store(const std::vector<kv::Saved>&) override {}
  void restore(NewCluster&, std::string_view) override {}
  void add_survivors(NewCluster&) override {}
  void before_store_ends(NewCluster&) override {}
  void after_store_ends(NewCluster&) override {}
};

// The new cluster is plain. The keys of the groups reach it as parts of the store, from a backup's
// cut or from SurvivingGroups, so what is left is to drop the old replicas.
class OfflineGroups final : public OfflineService {
 public:
  std::string read_survivors(const std::string&, const Folders&) override { return {}; }
  void open(NewCluster& cluster) override { log_ = &cluster.open(node::ServiceId::groups); }
  void read_store(const std::vector<kv::Saved>&) override {}
  void restore(NewCluster&, std::string_view) override {}
  void add_survivors(NewCluster&) override {}
  void before_store_ends(NewCluster&) override {}

  // In the same write as the store's last record, so that the keys are never in both or in neither.
  void after_store_ends(NewCluster& cluster) override {
    const auto kept =
        groups::by_group(node::decode_records<groups::Record>(log_->take_recovered()));
    for (const auto& one : kept) NewCluster::append(*log_, groups::Record{one.first, {}, {}});
    cluster.flush();
    if (net::real_files().exists(cluster.folder() + "/" + node::first_map))
      net::real_files().remove_durably(cluster.folder(), node::first_map);
    if (kept.empty()) return;
    log_->release(log_->durable() + 1);
    cluster.disk().record_releases();
  }

 private:
  net::MachineLog* log_ = nullptr;
};

}  // namespace

OfflineServices offline_services() {
  OfflineServices all;
  for (std::size_t place = 0; place < enumerator_count(node::ServiceId{}); ++place) {
    // There is no default, so a new service does not compile until it has a case.
    switch (static_cast<node::ServiceId>(place)) {
      case node::ServiceId::election: all.push_back(std::make_unique<OfflineElection>()); break;
      case node::ServiceId::messages: all.push_back(std::make_unique<OfflineMessages>()); break;
      case node::ServiceId::files: all.push_back(std::make_unique<OfflineFiles>()); break;
      case node::ServiceId::groups: all.push_back(std::make_unique<OfflineGroups>()); break;
    }
  }
  return all;
}

}  // namespace lockstep::ctl
