#include "sim/program/scenarios/state_fields.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/formats.hpp"

namespace lockstep::sim {
namespace {

constexpr std::pair<std::string_view, const char*> meanings_of_state_fields[] = {
    {"term", "The current term or view, or the newest known epoch."},
    {"commit", "The commit index, or the number of visible posts."},
    {"applied", "The last applied index."},
    {"last_index", "The index of the log's last entry."},
    {"last_term", "The term of the log's last entry."},
    {"checkpoint", "The sequence number of the stable checkpoint."},
    {"snapshot_index", "The index of the snapshot."},
    {"leader", "The node that this node considers the leader, or `none`."},
    {"vote", "The node's vote in its current term, or `none`."},
    {"voters", "The voters in the node's newest configuration."},
    {"outgoing", "The outgoing voters in the node's newest configuration."},
    {"learners", "The learners in the node's newest configuration."},
    {"elected", "The leader according to the node's election."},
    {"log_leader", "The leader according to the node's message log."},
    {"broadcasts", "The number of values that the node has broadcast."},
    {"deliveries", "The number of values that the node has delivered."},
    {"round", "The current round."},
    {"view", "The current view."},
    {"decided", "The value that the node has decided."},
    {"last_vote", "The node's latest vote."},
    {"messages", "The number of visible posts."},
    {"guarded", "The guarded values in the store, by key."},
    {"replicas", "The number of replicas on the node."},
    {"bytes", "The total size of the snapshots of the node's replicas."},
    {"groups_led", "The number of groups that the node leads."},
    {"keys", "The number of keys in the node's replicas."},
    {"locks", "The number of locks in the node's replicas."},
    {"map_number", "The version of the node's shard map."},
    {"owner", "The group that owns each of these keys."},
    {"shares", "The number of shards of each of these groups."},
    {"log", "The terms of the entries in the log. Example: `\"1 1 2\"`."},
    {"store", "The applied values of keys. `null` means absent."}};

}  // namespace

std::vector<DeclaredKey> state_field_keys(const ProtocolFormat& format) {
  std::vector<DeclaredKey> keys;
  for (const auto& [name, meaning] : meanings_of_state_fields) {
    const auto field = std::ranges::find(format.state, name, &StateField::name);
    if (field == format.state.end()) continue;
    const char* const type = field->kind == StateField::Kind::number  ? "limit"
                             : field->kind == StateField::Kind::table ? "object"
                                                                      : "text";
    keys.push_back({.path = "expect.states[].NODES." + field->name,
                    .type = type,
                    .is_structured = true,
                    .description = meaning});
  }
  return keys;
}

}  // namespace lockstep::sim
