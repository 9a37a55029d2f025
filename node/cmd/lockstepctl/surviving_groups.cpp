#include "node/cmd/lockstepctl/surviving_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "core/groups/founding.hpp"
#include "core/raft/quorum.hpp"
#include "net/storage/inspect.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/services/kinds.hpp"
#include "node/services/records.hpp"

namespace lockstep::ctl {
namespace {

struct Replicas {
  raft::Recovered newest;
  std::string folder;  // of the newest
  std::set<raft::Member> members;
};

void find_replicas(const std::string& folder, std::map<groups::GroupId, Replicas>& all) try {
  auto found = net::storage::contents(folder, machine_id(node::ServiceId::groups));
  for (const auto& [id, kept] :
       groups::by_group(node::decode_records<groups::Record>(std::move(found.records)))) {
    raft::Recovered state = raft::recover(kept.records);
    if (!state.flaw.empty()) throw std::runtime_error(state.flaw);
    Replicas& replicas = all[id];
    replicas.members.insert({NodeId(found.log.node), kept.folder});
    if (has_older_log(state, replicas.newest)) continue;
    replicas.newest = std::move(state);
    replicas.folder = folder;
  }
} catch (const std::runtime_error& error) {
  throw Stop(exit_no_input, fmt::format("{}: {}", folder, error.what()));
}

groups::State replay_group(groups::GroupId id, const Replicas& replicas) {
  const auto unreadable = [&] {
    return Stop(
        exit_no_input,
        fmt::format("{}: group {} was written by another version; recover with that version",
                    replicas.folder, id.value()));
  };
  groups::State state(id, {});
  for (const Bytes& part : replicas.newest.state) {
    if (!state.restore(part.view())) throw unreadable();
  }
  const raft::Log& log = replicas.newest.log;
  for (raft::LogIndex i = log.base().next(); i <= log.last_index(); ++i) {
    if (log.entry(i).kind != raft::EntryKind::command) continue;
    const auto entry = groups::decode_entry(log.entry(i).command.view());
    if (!entry) throw unreadable();
    state.apply(i, entry->call, entry->floor);
  }
  return state;
}

}  // namespace

raft::Configuration latest_configuration(const raft::Recovered& state) {
  for (raft::LogIndex i = state.log.last_index(); i > state.log.base(); i = i.previous()) {
    if (state.log.entry(i).kind == raft::EntryKind::configuration)
      return raft::configuration_in(state.log.entry(i)).value();
  }
  return state.snapshot.configuration;
}

bool has_older_log(const raft::Recovered& a, const raft::Recovered& b) {
  return std::pair(a.log.last_term(), a.log.last_index()) <
         std::pair(b.log.last_term(), b.log.last_index());
}

bool is_majority_of(const raft::Configuration& members, const std::set<raft::Member>& survivors) {
  std::size_t there = 0;
  for (const raft::Member& voter : members.voters) there += survivors.count(voter);
  return there > 0 && there >= raft::majority(members.voters.size());
}

SurvivingGroups::SurvivingGroups(const std::vector<std::string>& folders) {
  std::map<groups::GroupId, Replicas> all;
  for (const std::string& folder : folders) find_replicas(folder, all);
  for (; !all.empty(); all.erase(all.begin())) {
    const auto& [id, replicas] = *all.begin();
    Group group{replay_group(id, replicas), replicas.folder, replicas.newest.log.last_index(),
                is_majority_of(latest_configuration(replicas.newest), replicas.members)};
    merged_.add(id, group.state.shards().tables());
    groups_.emplace(id, std::move(group));
  }
  merged_.resolve();
}

bool SurvivingGroups::have_majorities() const {
  return groups_.contains(groups::map_group) &&
         std::all_of(groups_.begin(), groups_.end(),
                     [](const auto& one) { return one.second.has_majority; });
}

void SurvivingGroups::print() const {
  const auto map = groups_.find(groups::map_group);
  std::vector<std::vector<std::string>> rows{{"GROUP", "LAST ENTRY", "MAJORITY", "FOLDER"}};
  for (const auto& [id, group] : groups_) {
    const auto* const named =
        map != groups_.end() ? map->second.state.map().groups.find(id) : nullptr;
    rows.push_back({named != nullptr ? named->label : std::to_string(id.value()),
                    std::to_string(group.last_index.value()), group.has_majority ? "yes" : "no",
                    group.folder});
  }
  print_columns(rows);
  // A range stays frozen while its keys are deleted after a move, so the copy may be partial.
  for (const auto& entry : groups_) {
    entry.second.state.shards().tables().holdings.each(
        {}, [&](const groups::KeyRange& range, const groups::Holding& holding) {
          const auto owner = groups_.find(holding.to);
          if (holding.stage != groups::Stage::frozen ||
              (owner != groups_.end() && owner->second.has_majority))
            return;
          fmt::print(
              "The keys from {} to {} were moving to a group without a majority, and some may be "
              "missing; give more data directories, or compare these keys with a backup\n",
              json_text(range.from), range.to.empty() ? "the end" : json_text(range.to));
        });
  }
}

void SurvivingGroups::read_keys(const std::function<void(std::vector<kv::Saved>&&)>& take) {
  constexpr std::size_t part_bytes = std::size_t{1024} * 1024;
  for (const auto& [id, group] : groups_) {
    kv::Store store = group.state.shards().store();
    store.begin_scan();
    for (auto part = store.next_part(part_bytes); !part.empty();
         part = store.next_part(part_bytes)) {
      merged_.filter(id, part);
      take(std::move(part));
    }
  }
  for (auto part = merged_.next_write(); !part.empty(); part = merged_.next_write())
    take(std::move(part));
}

}  // namespace lockstep::ctl
