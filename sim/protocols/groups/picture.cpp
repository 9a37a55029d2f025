#include "sim/protocols/groups/picture.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::sim {
namespace {

void add_shard_map_facts(Facts& facts, const groups::ShardMap& map) {
  constexpr std::size_t most_shards_shown = 256;
  const auto published = std::ranges::count_if(
      map.moves, [](const groups::PendingMove& pending) { return pending.published; });
  if (!facts.set("map",
                 fact_numbers(map.number.value(), map.shards.size(), map.moves.size(), published)))
    return;
  Facts::Values names, members, shards, moves;
  for (const auto& [id, group] : map.groups) {
    names.push_back(fmt::format("{} {}", id.value(), group.label));
    std::string& list = members.emplace_back(std::to_string(id.value()));
    for (const NodeId member : group.members) list += fmt::format(" {}", member.value());
  }
  for (const auto& [first_key, owner] : map.shards) {
    if (shards.size() > most_shards_shown) break;  // one more, which ends the last range
    shards.push_back(fmt::format("{} {}", owner.group.value(), first_key));
  }
  for (const groups::PendingMove& pending : map.moves) {
    const groups::Move& move = pending.move;
    moves.push_back(fmt::format("{} {} {}", move.from.value(), move.to.value(), move.range.from));
  }
  facts.set(group_names_fact, std::move(names));
  facts.set("members", std::move(members));
  facts.set("shards", std::move(shards));
  facts.set("moves", std::move(moves));
}

}  // namespace

void groups_picture_facts(Facts& facts, const PicturedStep<sharded::Member>& step) {
  facts.set(picture_fact, {"groups"});
  Facts::Values replicas, led;
  for (const groups::GroupId group : step.machine.groups()) {
    const raft::Raft& server = step.machine.replica(group)->raft();
    const std::string id = std::to_string(group.value());
    const std::string term = std::to_string(server.term().value());
    replicas.push_back(id + " " + term + " " + std::string(name_of(server.role())));
    if (server.role() != raft::RoleName::leader) continue;
    led.push_back(id + " " + term);
    facts.set("commit " + id, fact_numbers(server.commit().value()));
  }
  facts.set("replicas", std::move(replicas));
  facts.set(leads_fact, std::move(led));
  const groups::Replica* const own = step.machine.replica(groups::map_group);
  if (own != nullptr && own->state().seat() != nobody)
    add_shard_map_facts(facts, own->state().map());
}

}  // namespace lockstep::sim
