// Node: the calls that it makes of groups, as a coordinator for clients and on errands of its own.
#include "core/base/overloaded.hpp"
#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

std::optional<kv::Reply> refusal_of(const kv::ClientRequest& request) {
  if (kv::value_size(request.operation) > kv::largest_value) return kv::TooLarge{request.serial};
  if (!keys_of(request.operation).empty()) return std::nullopt;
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

}  // namespace

void Node::serve(Turn& turn, RequestId id, const Request& request) {
  const auto route = [&](Call call, std::optional<kv::Serial> serial) {
    clients_.emplace(router_.call(turn.now, std::move(call), turn.routed), Client{id, serial});
  };
  std::visit(Overloaded{[&](const kv::ClientRequest& asked) {
                          if (auto refusal = refusal_of(asked))
                            turn.out.emplace_back(Answer<Reply>{id, *std::move(refusal)});
                          else
                            route(asked, asked.serial);
                        },
                        [&](const kv::OpenSession& asked) { route(asked, kv::Serial{}); },
                        [&](const ChangeMap& asked) { route(asked, std::nullopt); },
                        [&](const ReadMap& asked) { route(asked, std::nullopt); },
                        [&](const HandOver& /*asked*/) {
                          leaving_.push_back(id);
                          leaves_until_ = turn.now + config_.patience();
                          hand_over(turn);
                        },
                        [&](const raft::TakeSnapshot& asked) {
                          for (auto& [group, hosted] : hosted_) {
                            hosted.replica.order(turn.now, asked, turn.said);
                            collect(turn, group, hosted.replica);
                          }
                        }},
             request);
}

void Node::ended(Turn& turn, Ticket ticket, std::optional<Outcome> outcome) {
  if (const auto client = clients_.extract(ticket)) {
    const auto [id, serial] = client.mapped();
    Reply reply = outcome ? reply_of(*std::move(outcome)) : Unanswered{};
    // A client's word for "it may yet take effect".
    if (serial && !std::holds_alternative<kv::Reply>(reply))
      reply = kv::Reply(kv::LeadershipLost{*serial});
    turn.out.emplace_back(Answer<Reply>{id, std::move(reply)});
  } else if (auto errand = errands_.extract(ticket)) {
    const Duty& duty = errand.mapped().duty();
    auto call =
        hosted_.at(duty.group).replica.leads() ? errand.mapped().next(outcome) : std::nullopt;
    if (!call) {
      duties_.erase(duty);
      return;
    }
    errand.key() = router_.call(turn.now, *std::move(call), turn.routed);
    errands_.insert(std::move(errand));
  }
}

void Node::begin_errands(Turn& turn, GroupId group) {
  const Hosted& hosted = hosted_.at(group);
  for (const Duty& duty : duties_of(group, hosted.replica.state(), hosted.old_locks))
    begin_errand(turn, duty);
}

void Node::begin_errand(Turn& turn, const Duty& duty) {
  if (!duties_.insert(duty).second) return;
  Errand errand(duty, hosted_.at(duty.group).replica.state());
  const Ticket ticket = router_.call(turn.now, errand.first(), turn.routed);
  errands_.emplace(ticket, std::move(errand));
}

}  // namespace lockstep::groups
