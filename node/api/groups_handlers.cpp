// Api, many groups: who leads them, what they hold, and an operator's changes of the map.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/config.hpp"
#include "node/api/api.hpp"
#include "node/api/groups_requests.hpp"
#include "node/api/groups_responses.hpp"
#include "node/services/answers.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::node {
namespace {

constexpr const char* already_sharded =
    "this cluster is already sharded; add groups with lockstepctl groups create";

// The reports that come in time, and who waits for them.
struct Surveying {
  Overview overview;
  std::function<void(const Overview&)> then;
  net::asio::steady_timer deadline;
  std::size_t open;

  void end() {
    if (then) std::exchange(then, nullptr)(overview);
    deadline.cancel();
  }
};

// Empty if every group of the map could elect a leader now.
std::string obstacle_to_groups(const groups::ShardMap& map, NodeId self,
                               const std::vector<net::PeerStatus>& peers) {
  const auto is_reached = [&](NodeId id) {
    return id == self || std::any_of(peers.begin(), peers.end(), [id](const net::PeerStatus& peer) {
             return peer.id == id && peer.connected;
           });
  };
  for (const auto& [id, group] : map.groups) {
    const auto reached = std::count_if(group.members.begin(), group.members.end(), is_reached);
    if (2 * reached <= std::ssize(group.members))
      return fmt::format(
          "the new group {} would have no majority, because only {} of its {} members can be "
          "reached; start all members first",
          group.label, reached, group.members.size());
  }
  return {};
}

}  // namespace

bool Api::lacks_map(const Exchange& exchange) {
  return !driver_.replica().store().handover().has_begun() && lacks(Feature::groups, exchange);
}

void Api::survey(const net::HttpAnswer& answer, const std::function<Json(const Overview&)>& show,
                 bool is_fresh) {
  service().map_service().read_map(
      is_fresh, [this, answer, show, is_fresh](std::optional<groups::ShardMap>&& map) {
        if (!map) return is_fresh ? survey(answer, show, false) : answer(no_map());
        const auto tell = [answer, show](const Overview& all) {
          answer(answers::json(200, show(all)));
        };
        if (map->groups.empty()) return tell({});
        const auto all = std::make_shared<Surveying>(Surveying{
            {*map, {}}, tell, net::asio::steady_timer(ticker_.get_executor()), map->groups.size()});
        all->deadline.expires_after(
            std::chrono::nanoseconds(config_.kv.raft.election_timeout_high.ns() * 3 / 2));
        all->deadline.async_wait([all](const net::ErrorCode& /*or_cancelled*/) { all->end(); });
        for (const auto& one : map->groups) {
          service().map_service().ask_groups(
              groups::Survey{one.first}, [all, group = one.first](groups::Reply&& reply) {
                if (auto* const report = std::get_if<groups::Report>(&reply))
                  all->overview.reports[group] = std::move(*report);
                if (--all->open == 0) all->end();
              });
        }
      });
}

void Api::show_groups(Exchange& exchange) {
  if (lacks_map(exchange)) return;
  if (exchange.request.parameter("map") == nullptr) return survey(exchange.answer, groups_json);
  service().map_service().read_map(
      false, [answer = exchange.answer](std::optional<groups::ShardMap>&& map) {
        answer(map ? answers::json(200, groups_json({*std::move(map), {}})) : no_map());
      });
}

void Api::show_leaders(Exchange& exchange) {
  survey(exchange.answer, [this](const Overview& all) {
    return Json{{"leaders", leaders_json(all, driver_.raft().leader())}};
  });
}

void Api::shard_cluster(const Json& asked, const Exchange& exchange) {
  const auto refuse = [&](const std::string& reason) { exchange.answer(refused(409, reason)); };
  const auto wanted_count = shard_count_in(asked);
  if (!wanted_count)
    return exchange.answer(
        refused(400, R"(the body must be {"shard":COUNT}, with 1 to 4096 groups)"));
  if (go_elsewhere(exchange) || lacks_actions(exchange)) return;
  const raft::Configuration& cluster = driver_.raft().configuration();
  if (has_groups(cluster.cluster)) return refuse(already_sharded);
  if (cluster.level < groups::one_store_level)
    return refuse(advice_on(groups::NoChange::low_level));
  if (cluster.is_joint() || !cluster.wanted.empty())
    return refuse("the members are changing; wait until lockstepctl members shows no change");
  if (driver_.raft().leader() == nobody) return exchange.answer(answers::failed("no_leader"));
  GroupsConfig wanted;
  wanted.count = *wanted_count;
  wanted.replicas = config_.groups.replicas;
  wanted.split_bytes = config_.groups.split_bytes;
  if (!driver_.replica().store().handover().has_begun()) {
    const std::string obstacle = obstacle_to_groups(founding_of(wanted, cluster.voters).map,
                                                    config_.id, driver_.transport().status());
    if (!obstacle.empty()) return refuse(obstacle);
  }
  // Only the first request takes effect, and the store shows which one that was.
  const auto outcome = [this, count = wanted.count] {
    const auto first = wire::decode<Founding>(driver_.replica().store().handover().bootstrap);
    if (!first) return answers::failed("the store did not take the request; it is safe to retry");
    if (first->map.groups.size() - 1 != count) return refused(409, already_sharded);
    return answers::json(202, {{"outcome", "begun"}, {"number", 1}});
  };
  gateway_.ask_once(
      driver_.raft().leader(), conversion_to(wanted, cluster.voters),
      [this, outcome, answer = exchange.answer](std::optional<kv::Reply>&& reply) {
        if (!reply || std::holds_alternative<kv::LeadershipLost>(*reply))
          return answer(answers::unknown("the store has lost its leader; it is safe to retry"));
        reads_.confirm([answer, outcome](bool is_current) {
          answer(is_current
                     ? outcome()
                     : answers::unknown("the store has lost its leader; it is safe to retry"));
        });
      });
}

void Api::change_groups(Exchange& exchange) {
  const Json asked = json_of_client(exchange.request.body);
  if (asked.contains("shard")) return shard_cluster(asked, exchange);
  if (lacks_map(exchange)) return;
  service().map_service().read_map(true, [this, asked, answer = exchange.answer](
                                             std::optional<groups::ShardMap>&& map) {
    if (!map) return answer(no_map());
    auto wish = map_change_in(asked, *map, driver_.raft().roster(), config_.groups.replicas);
    if (const auto* wrong = std::get_if<std::string>(&wish)) return answer(refused(400, *wrong));
    guard_placement(std::get<groups::Wish>(std::move(wish)), answer,
                    [this, answer](groups::Wish safe) { submit_to_map(std::move(safe), answer); });
  });
}

void Api::submit_to_map(groups::Wish wish, const net::HttpAnswer& answer) {
  if (groups::needs_redundancy_level(wish) &&
      driver_.raft().configuration().level < raft::redundancy_level)
    return answer(refused(409,
                          "this needs a cluster at level 6; with all members running, run "
                          "lockstepctl upgrade --finish"));
  service().map_service().ask_groups(
      groups::ChangeMap{std::move(wish)}, [answer](groups::Reply&& reply) {
        const auto* const changed = std::get_if<groups::MapChanged>(&reply);
        if (changed == nullptr)
          return answer(answers::unknown("the group map has no leader; it is safe to retry"));
        if (changed->refusal) {
          const Json refusal{{"outcome", "refused"},
                             {"reason", advice_on(*changed->refusal)},
                             {"why", std::string(name_of(*changed->refusal))}};
          return answer({409, "application/json", dumped(refusal) + "\n", {}});
        }
        answer(answers::json(202, {{"outcome", "begun"}, {"number", changed->number.value()}}));
      });
}

void Api::hand_groups_over(const Exchange& exchange) {
  if (lacks_map(exchange)) return;
  service().map_service().ask_groups(
      groups::HandOver{}, [answer = exchange.answer](groups::Reply&& reply) {
        const auto* const done = std::get_if<groups::HandedOver>(&reply);
        if (done == nullptr) return answer(no_map());
        answer(answers::json(200, {{"outcome", "done"}, {"still_leads", done->left}}));
      });
}

}  // namespace lockstep::node
