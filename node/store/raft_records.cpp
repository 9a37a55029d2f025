#include "node/store/raft_records.hpp"

#include <map>
#include <optional>
#include <utility>

#include "core/raft/snapshot.hpp"
#include "node/services/records.hpp"

namespace lockstep::node {
namespace {

bool has_snapshot_piece(const raft::Record& record) {
  return record.first == raft::LogIndex() && !record.entries.empty();
}

// Finds the records of one replica whose entries raft::recover() uses.
class UsedEntries {
 public:
  explicit UsedEntries(std::uint64_t first = 0) : whole_{.begin = first} {}

  void add(std::uint64_t place, const raft::Record& record) {
    constexpr std::uint64_t per_entry = 100;
    if (!has_snapshot_piece(record)) {
      for (const raft::Entry& entry : record.entries)
        log_bytes_ += entry.command.size() + per_entry;
      return;
    }
    const auto piece = raft::piece_in(record.entries.front());
    const auto* const part = piece ? std::get_if<raft::SnapshotPart>(&*piece) : nullptr;
    if (piece && part == nullptr) {
      open_ = Snapshot{.begin = place, .log_bytes_before = log_bytes_};
    } else if (part != nullptr && open_) {
      add_part(place, *part);
    } else {
      flawed_ = place;
    }
  }
  [[nodiscard]] bool includes(std::uint64_t place, const raft::Record& record) const {
    return place >= whole_.begin &&
           (place < whole_.end || !has_snapshot_piece(record) || place == flawed_);
  }
  // A snapshot is in memory as records and as the restored state.
  [[nodiscard]] std::uint64_t memory() const {
    return 2 * whole_.bytes + log_bytes_ - whole_.log_bytes_before;
  }

 private:
  struct Snapshot {
    std::uint64_t begin = 0, end = 0;  // places
    std::uint64_t print = 0, bytes = 0, log_bytes_before = 0;
  };

  void add_part(std::uint64_t place, const raft::SnapshotPart& part) {
    open_->print = raft::print_with(open_->print, part);
    open_->bytes += part.state.size();
    open_->end = place + 1;
    if (!part.last) return;
    if (part.print == open_->print) whole_ = *open_;
    open_.reset();
  }

  Snapshot whole_;
  std::optional<Snapshot> open_;
  std::optional<std::uint64_t> flawed_;  // is loaded, so that the start reports it
  std::uint64_t log_bytes_ = 0;
};

struct ReplicaRecord {
  groups::GroupId group;
  raft::Record& record;
  bool drops_replica = false;
};
ReplicaRecord replica_record(raft::Record& one) { return {{}, one}; }
ReplicaRecord replica_record(groups::Record& one) {
  return {one.group, one.record, one.folder == FolderId()};
}

template <class Record>
std::vector<Record> load_raft_records(const net::MachineLog& log, std::uint64_t memory) {
  const bool is_short =
      net::memory_to_load(log.recovered_count(), log.recovered_bytes()) > memory / 2;
  std::map<groups::GroupId, UsedEntries> used;
  if (is_short) {
    for_each_record<Record>(log, [&](std::uint64_t place, Record& one) {
      const ReplicaRecord of = replica_record(one);
      if (of.drops_replica) used[of.group] = UsedEntries(place);
      used[of.group].add(place, of.record);
    });
    std::uint64_t needed = log.recovered_count() * sizeof(Record);
    for (const auto& one : used) needed += one.second.memory();
    net::require_memory("loading the store", needed, memory);
  }
  std::vector<Record> records;
  records.reserve(log.recovered_count());
  for_each_record<Record>(log, [&](std::uint64_t place, Record& one) {
    const ReplicaRecord of = replica_record(one);
    if (is_short && !used.at(of.group).includes(place, of.record))
      of.record = {of.record.term, of.record.vote, {}, {}};
    records.push_back(std::move(one));
  });
  return records;
}

}  // namespace

std::vector<raft::Record> load_store_records(const net::MachineLog& log, std::uint64_t memory) {
  return load_raft_records<raft::Record>(log, memory);
}

std::vector<groups::Record> load_group_records(const net::MachineLog& log, std::uint64_t memory) {
  return load_raft_records<groups::Record>(log, memory);
}

}  // namespace lockstep::node
