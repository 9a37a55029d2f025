// Node: the calls that it makes of groups, as a coordinator for clients and on errands of its own.
#include <algorithm>
#include <functional>

#include "core/base/overloaded.hpp"
#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

std::optional<kv::Reply> refusal_of(const kv::ClientRequest& request, std::uint32_t level) {
  if (kv::value_size(request.operation) > kv::largest_value) return kv::TooLarge{request.serial};
  const bool is_supported =
      level >= one_store_level || granted_fence_of(request.operation) == nullptr;
  if (is_supported && !keys_of(request.operation).empty()) return std::nullopt;
  return kv::Completed{request.serial, kv::Refused{kv::Why::malformed}};
}

Reply reply_of(Outcome outcome) {
  return std::visit(
      []<class Kind>(Kind& one) -> Reply {
        if constexpr (std::constructible_from<Reply, Kind>)
          return std::move(one);
        else
          return Unanswered{};
      },
      outcome);
}

// A group carries out the intents that it serves, but would write all that it is given to its log.
// The same holds for the keys of a Prepare, which stay whole below level 7 so that recorded runs
// can be repeated.
Call for_one_group(Call call, const Router& router, const Config& config) {
  const auto shorten = [&](auto& all, const auto& key_of) {
    const auto is_elsewhere = [&](const auto& one) {
      return router.owner_of(key_of(one)).group != router.owner_of(key_of(all.front())).group;
    };
    all.erase(std::find_if(all.begin(), all.end(), is_elsewhere), all.end());
  };
  if (auto* const commit = std::get_if<Commit>(&call))
    shorten(commit->intents, std::mem_fn(&Intent::key));
  if (auto* const prepare = std::get_if<Prepare>(&call); prepare && config.packs_entries())
    shorten(prepare->keys, std::identity());
  return call;
}

}  // namespace

void Node::serve(Turn& turn, RequestId id, const kv::ClientRequest& request) {
  if (auto wide = Walk::of(request.operation, level()))
    return walk(turn, {id, request.serial, std::move(wide)});
  if (auto refusal = refusal_of(request, level()))
    turn.out.emplace_back(Answer<Reply>{id, *std::move(refusal)});
  else
    clients_.emplace(router_.call(turn.now, request, turn.routed), Client{id, request.serial});
}

void Node::serve(Turn& turn, RequestId id, const Request& request) {
  if (const auto* change = std::get_if<ChangeMap>(&request);
      change != nullptr &&
      ((needs_one_store_level(change->wish) && level() < one_store_level) ||
       (needs_redundancy_level(change->wish) && level() < raft::redundancy_level))) {
    turn.out.emplace_back(Answer<Reply>{id, MapChanged{*change, {}, NoChange::low_level}});
    return;
  }
  const auto route = [&](Call call, std::optional<kv::Serial> serial) {
    clients_.emplace(router_.call(turn.now, std::move(call), turn.routed), Client{id, serial});
  };
  std::visit(Overloaded{[&](const kv::ClientRequest& asked) { serve(turn, id, asked); },
                        [&](const kv::OpenSession& asked) { route(asked, kv::Serial{}); },
                        [&](const KeysOf& asked) {
                          walk(turn, {id, kv::Serial{}, Walk(asked)});
                        },
                        [&](const ClusterLevel& reached) {
                          config_.level = std::max(config_.level, reached.level);
                          for (auto& one : hosted_) one.second.replica.reach(level());
                          if (level() >= one_store_level) router_.use_relays(self_);
                          router_.reach(level());
                        },
                        [&](const AwaitChanges& asked) { await_changes(turn, id, asked); },
                        [&](const Roster& roster) { router_.know(roster.nodes()); },
                        [&](const TokenScopes& scopes) { admission_.set_scopes(scopes); },
                        [&](const HandOver& /*asked*/) {
                          leaving_.push_back(id);
                          leaves_until_ = turn.now + config_.patience();
                          hand_over(turn);
                        },
                        [&](const raft::TakeSnapshot& asked) {
                          for (auto& [group, hosted] : hosted_) {
                            if (!is_full_) hosted.replica.order(turn.now, asked, turn.said);
                            collect(turn, group, hosted.replica);
                          }
                        },
                        [&](const auto& asked) { route(asked, std::nullopt); }},
             request);
}

void Node::walk(Turn& turn, Client client) {
  const Ticket ticket = router_.call(turn.now, client.walk->first(), turn.routed);
  clients_.emplace(ticket, std::move(client));
}

void Node::answer(Turn& turn, Client client, std::optional<Outcome> outcome) {
  Reply reply = Unanswered{};
  if (outcome && !client.walk) {
    reply = reply_of(*std::move(outcome));
  } else if (auto next = outcome ? client.walk->next(*std::move(outcome)) : std::nullopt) {
    if (auto* const call = std::get_if<Call>(&*next)) {
      clients_.emplace(router_.call(turn.now, std::move(*call), turn.routed), std::move(client));
      return;
    }
    reply = kv::Reply(kv::Completed{*client.serial, std::get<kv::Result>(*std::move(next))});
  }
  // A client's word for "it may yet take effect".
  if (client.serial && !std::holds_alternative<kv::Reply>(reply))
    reply = kv::Reply(kv::LeadershipLost{*client.serial});
  turn.out.emplace_back(Answer<Reply>{client.id, std::move(reply)});
}

void Node::ended(Turn& turn, Ticket ticket, std::optional<Outcome> outcome) {
  if (auto client = clients_.extract(ticket)) {
    answer(turn, std::move(client.mapped()), std::move(outcome));
  } else if (const auto relayed = relayed_.extract(ticket)) {
    const auto& [caller, told] = relayed.mapped();
    if (outcome) send(turn, caller, Told{told.ticket, told.group, *std::move(outcome)});
  } else if (clock_reader_.awaits(ticket)) {
    end_tick(turn, clock_reader_.end_call(clock_context(turn), ticket, std::move(outcome)));
  } else if (clock_queue_.awaits(ticket)) {
    end_tick(turn, ticket, outcome);
  } else if (collector_.awaits(ticket)) {
    if (auto done =
            collector_.end_call(ticket, std::move(outcome), {turn.now, router_, turn.routed}))
      turn.out.emplace_back(*std::move(done));
  } else if (auto errand = errands_.extract(ticket)) {
    if (const auto* changed = outcome ? std::get_if<MapChanged>(&*outcome) : nullptr)
      found_group(turn, *changed);
    const Duty& duty = errand.mapped().duty();
    const Replica* const own = replica(duty.group);
    auto call =
        own != nullptr && own->leads() ? errand.mapped().next(std::move(outcome)) : std::nullopt;
    if (!call) {
      duties_.erase(duty);
      return;
    }
    if (auto* const decision = std::get_if<Decide>(&*call))
      hosted_.at(duty.group).replica.withhold_large_result(*decision);
    const Duration rest =
        errand.mapped().pace(turn.now, *call, config_, turn.now < has_clients_until_);
    errand.key() = router_.call(turn.now, for_one_group(*std::move(call), router_, config_),
                                turn.routed, rest);
    errands_.insert(std::move(errand));
  } else if (const auto group = admission_.group_of(ticket)) {
    Admission::Context context = admission_context(turn, hosted_.at(*group).replica);
    admission_.hear(context, ticket, std::move(outcome));
    for (const Admission::Write& one : context.admitted)
      pass_on(turn, one.from, one.ask, one.floor);
  } else if (outcome == Outcome(Gone{})) {
    drop(turn, ticket);
  }
}

void Node::begin_errands(Turn& turn, GroupId group) {
  const Hosted& hosted = hosted_.at(group);
  for (const Duty& duty : duties_of(group, hosted.replica.state(), hosted.old_locks))
    begin_errand(turn, duty);
}

void Node::begin_errand(Turn& turn, const Duty& duty) {
  if (!duties_.insert(duty).second) return;
  Errand errand(duty, hosted_.at(duty.group).replica.state(), level(), self_,
                config_.packs_entries());
  const Ticket ticket =
      router_.call(turn.now, for_one_group(errand.first(), router_, config_), turn.routed);
  errands_.emplace(ticket, std::move(errand));
}

}  // namespace lockstep::groups
