// The Bully election as a part of the node: its words, alarms and notices are wrapped.
//
// Under an appointment it goes on unheeded: nodes that have none need its answers, and its leader
// is there at once when the appointment is withdrawn.
#include "core/base/overloaded.hpp"
#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

// Other voters call for another election. They rank by their ids under every roster: two leaders
// that took each other for the lower one would bully each other without end.
void Lamport::rank(Turn turn) {
  auto& replicated = std::get<Replicated>(mode_);
  std::vector<NodeId> ranks;
  for (const Seat& voter : roster_.voters) ranks.push_back(voter.node);
  replicated.heard = is_peer(leader()) ? leader() : nobody;
  if (!votes() || ranks.size() == 1) fitness_.stand(turn.now);
  const bool stands = votes() && !fitness_.stands_aside();
  if (ranks == replicated.ranks && stands == replicated.bully.has_value()) return;
  replicated.ranks = std::move(ranks);
  replicated.bully.reset();
  if (stands) join_election(turn, config_.election.start_with_highest);
}

void Lamport::join_election(Turn turn, bool start_with_highest) {
  auto& replicated = std::get<Replicated>(mode_);
  bully::Config config = config_.election;
  config.start_with_highest = start_with_highest;
  replicated.bully.emplace(rank_of(self_), static_cast<std::uint32_t>(replicated.ranks.size()),
                           config, 0);
  replicated.in_office = turn.now;
  elect(turn, lockstep::Started<Nothing>{});
}

void Lamport::hear(Turn turn, NodeId from, const bully::Message& word) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  if (fitness_.stands_aside()) return hear_aside(turn, from, word);
  // A member that does not hear the coordinator must not unsettle those that do.
  if (std::holds_alternative<bully::Election>(word) && replicated->bully && from < self_ &&
      fitness_.claims(turn.now, replicated->coordinator(), config_.election.heartbeat_timeout / 2))
    return send(from, Election{{}, bully::Answer{}});
  if (replicated->bully) return elect(turn, Received<bully::Message>{rank_of(from), word});
  if (std::holds_alternative<bully::Heartbeat>(word) &&
      std::exchange(replicated->heard, from) != from && !is_appointed())
    follow(turn);
}

NodeId Lamport::rank_of(NodeId node) const {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  for (std::uint32_t i = 0; replicated != nullptr && i < replicated->ranks.size(); ++i) {
    if (replicated->ranks[i] == node) return NodeId(i + 1);
  }
  return nobody;
}

void Lamport::elect(Turn turn, const Event<bully::Alphabet>& event) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr || !replicated->bully) return;  // nobody is elected in multicast
  const NodeId before = leader();
  Effects<bully::Alphabet> said;
  replicated->bully->step(turn.now, event, said);
  const auto own = [](bully::Timer timer) { return static_cast<Timer>(timer); };
  const auto node_at = [&](NodeId rank) { return replicated->ranks[rank.value() - 1]; };
  const auto by_node = [&](auto notice) -> bully::Notice {
    if constexpr (requires { notice.id; }) notice.id = node_at(notice.id);
    return notice;
  };
  for (const auto& effect : said) {
    std::visit(Overloaded{[&](const Send<bully::Message>& e) {
                            send(node_at(e.to), Election{{}, e.message});
                          },
                          [&](const SetTimer<bully::Timer>& e) {
                            turn.out.emplace_back(SetTimer<Timer>{own(e.timer), e.epoch, e.at});
                          },
                          [&](const CancelTimer<bully::Timer>& e) {
                            turn.out.emplace_back(CancelTimer<Timer>{own(e.timer)});
                          },
                          [&](const Notify<bully::Notice>& e) {
                            if (is_appointed()) return;
                            turn.out.emplace_back(Notify<Notice>{std::visit(by_node, e.notice)});
                          },
                          [](const Persist<Nothing>&) {}, [](const Answer<Nothing>&) {}},
               effect);
  }
  change_leader(turn, before);
}

void Lamport::appoint(Turn turn, NodeId nominee) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  const NodeId before = leader();
  replicated->nominee = nominee;
  const bool declines = nominee == self_ && !may_lead(turn.now);
  replicated->appointed = declines || rank_of(nominee) == nobody ? nobody : nominee;
  if (leader() == before) return;
  const auto notify = [&](bully::Notice notice) { turn.out.emplace_back(Notify<Notice>{notice}); };
  if (leads()) {
    notify(bully::BecameCoordinator{});
  } else if (leader() != nobody) {
    notify(bully::AcceptedCoordinator{leader()});
  } else if (replicated->bully) {
    notify(bully::ElectionStarted{});  // it was not told when it began
  }
  change_leader(turn, before);
}

void Lamport::change_leader(Turn turn, NodeId before) {
  if (leader() == before || leader() == nobody) return;
  if (leads()) {
    took_office(turn);
  } else {
    follow(turn);
  }
}

// What others hold is not known for sure any more, nor what an earlier leader sent them.
void Lamport::took_office(Turn turn) {
  auto& replicated = std::get<Replicated>(mode_);
  peers_.forget();
  for (const NodeId peer : others_) say_holding(peer, false);
  for (const auto& [origin, post] : replicated.waiting.take_all())
    take_post(turn, {nobody, post.id, origin}, post.text);
  for (auto& [origin, post] : pending_) post.may_be_known = true;
  commit();
}

// Whoever posted here waits for the next leader; other nodes ask that one themselves.
void Lamport::take_back_posts(Instant now) {
  auto& replicated = std::get<Replicated>(mode_);
  for (const auto& [origin, post] : pending_) {
    for (const Asker& asker : post.askers) {
      if (asker.node == nobody) replicated.waiting.add(now, asker.id, origin, post.text);
    }
  }
  pending_.clear();
  askers_ = 0;
  claim_.reset();
}

void Lamport::follow(Turn turn) {
  take_back_posts(turn.now);
  peers_[leader()].known = false;  // it may bring along what it stamped before it went away
  say_holding(leader(), false);
  std::get<Replicated>(mode_).waiting.restart();
}

}  // namespace lockstep::lamport
