// Coordinator: what it carries from the store to the groups, whether or not a client asks.
#include <algorithm>
#include <utility>

#include "core/groups/key_holders.hpp"
#include "core/groups/system_group.hpp"
#include "core/wire/codec.hpp"
#include "node/store/coordinator.hpp"

namespace lockstep::node {

void Coordinator::end_of_burst() {
  const raft::Configuration& cluster = driver_.raft().configuration();
  const kv::Handover& handover = driver_.replica().store().handover();
  // The log names a level only when all members can read it, even before that entry is committed.
  part_.reach(cluster.level);
  if (restored_.is_pending()) restored_.advance(net::now());
  if (!has_groups(cluster.cluster) && !handover.has_begun()) return;
  if (!part_.is_founded()) return found();
  if (!part_.runs()) return;
  pass_on_token_scopes();
  const auto probe = [this] { probe_groups(); };
  upkeep_.run(net::now, probe, [&](Instant now) {
    if (!handover.is_copying()) leases_.collect(now);
    if (!unheld_.empty() && !asks_) ask_for_replicas();
  });
}

// A token's roles never change, and a new token has a higher id than all earlier ones.
void Coordinator::pass_on_token_scopes() {
  const auto& tokens = driver_.replica().store().tokens().all();
  if (tokens.empty() || std::prev(tokens.end())->first <= newest_scoped_) return;
  newest_scoped_ = std::prev(tokens.end())->first;
  groups::TokenScopes scopes;
  for (const auto& [id, token] : tokens) {
    if (token.bytes != 0) scopes.ranges.insert(id, groups::scope_of(token.roles));
  }
  part_.ask(std::move(scopes));
}

void Coordinator::serve_system_group(NodeId from, groups::Message&& message) {
  if (auto* const inquiry = std::get_if<groups::LeaseInquiry>(&message))
    return leases_.hear(from, std::move(*inquiry));
  const auto& ask = std::get<groups::Ask>(message);
  if (const auto* check = std::get_if<groups::CheckFence>(&ask.word))
    return reads_.confirm([this, from, ticket = ask.ticket, call = *check](bool is_current) {
      groups::Told told{ticket, groups::system_group, groups::NotLeader{}};
      if (is_current) told.answer = groups::answer_to(call, driver_.replica().store().fences());
      part_.send(from, std::move(told));
    });
  const auto answer = [this, from, ask](const std::optional<kv::Reply>& reply) {
    part_.send(from, groups::answer_of_system_group(driver_.replica(), ask,
                                                    config_.groups.piece_bytes, reply));
  };
  if (const auto step = groups::handover_step_for(driver_.replica(), ask.word))
    gateway_.ask_once(config_.id, *step, answer);
  else
    answer(std::nullopt);
}

void Coordinator::found() {
  const kv::Store& store = driver_.replica().store();
  if (const kv::Handover& handover = store.handover();
      handover.has_begun() || store.data().contains(founding_key)) {
    part_.found(handover.has_begun() ? handover.bootstrap : store.data().at(founding_key));
    return net::asio::post(io_, [] {});
  }
  if (founds_ || !config_.groups.is_on() || !store.has_revisions()) return;
  founds_ = true;
  kv::Step put{kv::Verb::put, founding_key};
  wire::encode(founding_of(config_.groups, driver_.raft().roster().voters), put.value);
  const kv::Transaction if_first{{{founding_key}}, {std::move(put)}};
  gateway_.run(kv::Authorized{.by = kv::the_operator, .action = if_first},
               [this](const kv::ClientReply& reply) {
                 founds_ = std::holds_alternative<kv::Finished>(reply);
               });
}

void Coordinator::ask_for_replicas() {
  asks_ = true;
  read_map(true, [this](std::optional<groups::ShardMap>&& map) {
    if (!map) return void(asks_ = false);
    const std::string label = *unheld_.begin();
    const auto found = std::find_if(map->groups.begin(), map->groups.end(),
                                    [&](const auto& one) { return one.second.label == label; });
    if (found == map->groups.end()) {
      log_.warning("groups.hold names a group that does not exist; see lockstepctl groups",
                   {{"group", label}});
      unheld_.erase(label);
      return void(asks_ = false);
    }
    // The map refuses new replicas until the group has its first members.
    if (map->is_forming(found->first)) return void(asks_ = false);
    part_.ask(groups::ChangeMap{groups::AddReplica{found->first, config_.id}},
              [this, label](groups::Reply&& reply) {
                if (std::holds_alternative<groups::MapChanged>(reply)) unheld_.erase(label);
                asks_ = false;
              });
  });
}

}  // namespace lockstep::node
