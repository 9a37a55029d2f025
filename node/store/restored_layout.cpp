#include "node/store/restored_layout.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "net/storage/folder.hpp"

namespace lockstep::node {
namespace {

// Splits come first, because a moving shard cannot be split. Groups that do not exist are skipped:
// the operator has then sharded the cluster in another way.
std::optional<groups::Wish> next_layout_change(const GroupsConfig& config,
                                               const groups::ShardMap& map) {
  std::map<std::string, groups::GroupId> ids;
  for (const auto& [id, group] : map.groups) ids[group.label] = id;
  std::optional<groups::Wish> move;
  for (const auto& [first, label] : config.shards) {
    if (!ids.contains(label)) continue;
    const groups::Owner* const owner = map.shards.find(first);
    if (owner == nullptr) return groups::SplitShard{first};
    if (!move && owner->group != ids[label] && map.move_of(first) == nullptr)
      move = groups::MoveShard{first, ids[label]};
  }
  return move;
}

}  // namespace

RestoredLayout::RestoredLayout(const Config& config, const StoreDriver& driver, Gateway& gateway,
                               GroupsService& groups, net::Log& log)
    : config_(config),
      driver_(driver),
      gateway_(gateway),
      groups_(groups),
      log_(log),
      is_pending_(net::real_files().exists(config.data + "/" + restored_file)) {}

void RestoredLayout::advance(Instant now) {
  if (!config_.groups.is_on()) return finish();
  if (is_asking_ || now < next_step_) return;
  next_step_ = now + config_.kv.raft.heartbeat;
  const raft::Raft& raft = driver_.raft();
  const kv::Store& store = driver_.replica().store();
  if (groups_.runs()) {
    is_asking_ = true;
    groups_.ask(groups::ReadMap{{}, true}, [this](groups::Reply&& reply) {
      is_asking_ = false;
      if (const auto* map = std::get_if<groups::ShardMap>(&reply)) place_shards(*map);
    });
  } else if (store.has_revisions() && !store.handover().has_begun() && raft.leader() != nobody &&
             has_enough_voters()) {
    is_asking_ = true;
    gateway_.ask_once(
        raft.leader(), conversion_to(config_.groups, raft.configuration().voters),
        [this](std::optional<kv::Reply>&& /*shown_by_the_store*/) { is_asking_ = false; });
  }
}

// Members that are added after the conversion would hold no replicas.
bool RestoredLayout::has_enough_voters() const {
  const raft::Configuration& cluster = driver_.raft().configuration();
  if (cluster.is_joint() || !cluster.wanted.empty()) return false;
  const std::vector<NodeId> voters = Roster{{}, cluster.voters, {}, {}}.nodes();
  const auto votes = [&](NodeId id) { return groups::is_among(voters, id); };
  for (const auto& [label, members] : config_.groups.members) {
    if (!std::all_of(members.begin(), members.end(), votes)) return false;
  }
  return voters.size() >= config_.groups.replicas;
}

void RestoredLayout::place_shards(const groups::ShardMap& map) {
  const auto change = next_layout_change(config_.groups, map);
  if (!change) return finish();
  if (map.move_of("") != nullptr) return;  // the conversion is still running
  is_asking_ = true;
  groups_.ask(groups::ChangeMap{*change, map.number},
              [this](groups::Reply&& /*shown_by_the_map*/) { is_asking_ = false; });
}

void RestoredLayout::finish() {
  is_pending_ = false;
  try {
    net::real_files().remove_durably(config_.data, restored_file);
  } catch (const net::FileError& error) {
    log_.warning("the next start applies groups.* again; delete this file from the data directory",
                 {{"file", restored_file}, {"reason", error.what()}});
  }
}

}  // namespace lockstep::node
