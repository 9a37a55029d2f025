#include "node/api/groups_responses.hpp"

#include <algorithm>
#include <utility>

#include "node/config/json_bytes.hpp"
#include "node/config/parse.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

Json ids_json(const std::vector<NodeId>& ids) {
  Json list = Json::array();
  for (const NodeId id : ids) list.push_back(id.value());
  return list;
}

Json range_json(const groups::KeyRange& range) {
  Json json = Json::object();
  put_bytes(json, "from", range.from);
  range.to.empty() ? void(json["to"] = nullptr) : put_bytes(json, "to", range.to);
  return json;
}

Json group_json(const groups::Group& group, const groups::Report* report) {
  Json json{{"name", group.label},
            {"members", ids_json(group.members)},
            {"leaving", ids_json(group.leaving)},
            {"changing", group.changed != groups::MapNumber{}},
            {"joined", group.joined},
            {"leader", nullptr}};
  if (report == nullptr) return json;
  json.update({{"leader", report->leader.value()},
               {"term", report->term},
               {"commit", report->commit},
               {"voters", ids_json(report->voters)},
               {"learners", ids_json(report->learners)},
               {"keys", report->keys},
               {"bytes", report->bytes},
               {"operations", report->operations}});
  return json;
}

}  // namespace

Json groups_json(const Overview& all) {
  const groups::ShardMap& map = all.map;
  const auto label_of = [&](groups::GroupId id) { return map.label_of(id); };
  Json groups = Json::array(), shards = Json::array(), moves = Json::array();
  for (const auto& [id, group] : map.groups)
    groups.push_back(group_json(group, all.reports.find(id)));
  for (const auto& [first, owner] : map.shards)
    shards.emplace_back(range_json(map.shard_of(first)))["group"] = label_of(owner.group);
  for (const groups::PendingMove& pending : map.moves) {
    // A reversal is shown as a step of the move that it undoes.
    const groups::Move& move = pending.move;
    const bool undoes = map.is_reversal(pending);
    if (undoes && !pending.published) {
      for (Json& shown : moves) {
        if (bytes_in(shown, "from") == move.range.from) shown["step"] = "cancelling";
      }
      continue;
    }
    moves.emplace_back(range_json(move.range))
        .update({{"number", move.number.value()},
                 {"source", label_of(undoes ? move.to : move.from)},
                 {"target", label_of(undoes ? move.from : move.to)},
                 {"step", undoes              ? "cancelled"
                          : pending.published ? "dropping"
                                              : "copying"}});
  }
  return {{"number", map.number.value()}, {"balancing", map.balancing},
          {"moved", map.moved},           {"groups", std::move(groups)},
          {"shards", std::move(shards)},  {"moves", std::move(moves)}};
}

Json leaders_json(const Overview& all, NodeId of_store) {
  Json leaders{{"store", of_store == nobody ? Json() : Json(of_store.value())}};
  for (const auto& [id, group] : all.map.groups) {
    const groups::Report* const report = all.reports.find(id);
    leaders[group.label] = report == nullptr ? Json() : Json(report->leader.value());
  }
  return leaders;
}

Json cluster_json(const Overview& all, NodeId of_store, const std::vector<Member>& members,
                  const std::vector<NodeId>& reached) {
  Json leaderless = Json::array(), nodes = Json::array();
  if (of_store == nobody) leaderless.push_back("store");
  for (const auto& [id, group] : all.map.groups) {
    if (!all.reports.contains(id)) leaderless.push_back(group.label);
  }
  bool is_healthy = leaderless.empty();
  for (const Member& member : members) {
    Json holds = Json::array(), leads = Json::array();
    if (member.id == of_store) leads.push_back("store");
    for (const auto& [id, group] : all.map.groups) {
      if (groups::is_among(group.members, member.id)) holds.push_back(group.label);
      const groups::Report* const report = all.reports.find(id);
      if (report != nullptr && report->leader == member.id) leads.push_back(group.label);
    }
    const bool is_reached = groups::is_among(reached, member.id);
    // A coordinator that has gone takes nothing with it.
    is_healthy = is_healthy && (is_reached || (holds.empty() && !all.map.groups.empty()));
    nodes.push_back({{"id", member.id.value()},
                     {"api", to_text(member.api)},
                     {"reached", is_reached},
                     {"holds", std::move(holds)},
                     {"leads", std::move(leads)}});
  }
  return {{"healthy", is_healthy},
          {"leaderless", std::move(leaderless)},
          {"moves", all.map.moves.size()},
          {"nodes", std::move(nodes)}};
}

Json health_json(const std::optional<Assessment>& health) {
  constexpr std::size_t most_problems = 10;
  Json json{{"healthy", nullptr},           {"failures_tolerated", nullptr},
            {"desired_replicas", nullptr},  {"problems", Json::array()},
            {"by_service", Json::object()}, {"contents", Json::object()}};
  if (!health) return json;
  json["healthy"] = health->is_healthy();
  json["failures_tolerated"] = health->failures_tolerated;
  if (health->policy.is_set()) json["desired_replicas"] = health->policy.replicas;
  for (const auto& [service, figure] : health->by_service) json["by_service"][service] = figure;
  for (const auto& [name, summary] : health->contents) {
    Json& one = json["contents"][name];
    one["state"] = content_state_names[static_cast<std::size_t>(summary.state)];
    one["differing"] = Json::array();
    for (const NodeId member : summary.differing) one["differing"].push_back(member.value());
    one["age_seconds"] = summary.age_seconds ? Json(*summary.age_seconds) : Json();
  }
  const std::size_t count = health->problems.size();
  for (std::size_t i = 0; i < std::min(count, most_problems); ++i)
    json["problems"].push_back(health->problems[i]);
  if (count > most_problems)
    json["problems"].push_back("further problems: " + std::to_string(count - most_problems));
  return json;
}

net::HttpResponse no_map() {
  return answers::failed("no member of the group map answers; start a majority of them");
}

}  // namespace lockstep::node
