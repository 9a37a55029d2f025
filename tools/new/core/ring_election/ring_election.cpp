#include "core/ring_election/ring_election.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace lockstep::ring_election {

RingElection::RingElection(NodeId self, std::uint32_t count, Config config)
    : self_(self), count_(count), config_(config) {
  check(self >= NodeId(1) && self <= NodeId(count), "a process is one of 1..count");
  check(refusal(config).empty(), "the configuration was refused before it got here");
}

void RingElection::step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out) {
  std::visit(Overloaded{
                 [&](const Started<Nothing>&) { stand(now, out); },
                 [&](const Received<Message>& in) { receive(now, in.from, in.message, out); },
                 [&](const TimerFired<Timer>& fired) { fire(now, fired, out); },
                 [](const auto&) {},  // this protocol needs no other events
             },
             event);
}

void RingElection::receive(Instant now, NodeId from, const Message& message,
                           Effects<Alphabet>& out) {
  if (from == nobody || from > NodeId(count_) || from == self_) return;  // not a peer
  if (std::holds_alternative<Arrived>(message)) {
    if (!passing_ || passing_->to != from) return;  // outdated acknowledgement
    passing_.reset();
    out.push_back(CancelTimer<Timer>{Timer::answer});
    return;
  }
  out.push_back(Send<Message>{.to = from, .message = Arrived{}});
  if (const auto* candidate = std::get_if<Candidate>(&message)) hear(now, *candidate, out);
  if (const auto* leader = std::get_if<Leader>(&message)) hear(now, *leader, out);
}

void RingElection::hear(Instant now, Candidate candidate, Effects<Alphabet>& out) {
  if (candidate.id > NodeId(count_)) return;  // no such node
  if (candidate.id > self_) return pass_on(now, candidate, candidate.id, out);
  // A lower ID is not forwarded. If this node's own ID returns, every running node has seen it.
  if (candidate.id == self_ && leader_ == nobody) announce(now, out);
}

void RingElection::hear(Instant now, Leader leader, Effects<Alphabet>& out) {
  if (leader.id <= self_ || leader.id > NodeId(count_)) return;
  accept(leader.id, out);
  set(Timer::leader, now + config_.leader_timeout, out);
  pass_on(now, leader, leader.id, out);
}

void RingElection::fire(Instant now, const TimerFired<Timer>& fired, Effects<Alphabet>& out) {
  if (fired.timer == Timer::leader) {
    if (fired.epoch != leader_epoch_) return;  // outdated timer
    if (leader_ == self_) return announce(now, out);
    return stand(now, out);
  }
  if (!passing_ || fired.epoch != answer_epoch_) return;  // outdated timer
  if (passing_->to == passing_->origin) return passing_.reset();
  passing_->to = after(passing_->to);
  try_next(now, out);
}

void RingElection::stand(Instant now, Effects<Alphabet>& out) {
  leader_ = nobody;
  out.push_back(Notify<Notice>{ElectionStarted{}});
  set(Timer::leader, now + config_.leader_timeout, out);
  pass_on(now, Candidate{self_}, self_, out);
}

void RingElection::announce(Instant now, Effects<Alphabet>& out) {
  accept(self_, out);
  set(Timer::leader, now + config_.heartbeat, out);
  pass_on(now, Leader{self_}, self_, out);
}

void RingElection::accept(NodeId leader, Effects<Alphabet>& out) {
  if (leader_ == leader) return;
  leader_ = leader;
  out.push_back(Notify<Notice>{LeaderAccepted{leader}});
}

void RingElection::pass_on(Instant now, Message message, NodeId origin, Effects<Alphabet>& out) {
  // A pending message from a higher ID takes priority. The originator retries a dropped message.
  if (passing_ && passing_->origin > origin) return;
  // Starting again at every heartbeat could keep the message from getting past the silent nodes.
  if (passing_ && passing_->message == message) return;
  passing_ = Passing{.message = message, .origin = origin, .to = after(self_)};
  try_next(now, out);
}

void RingElection::try_next(Instant now, Effects<Alphabet>& out) {
  if (passing_->to != self_) {
    out.push_back(Send<Message>{.to = passing_->to, .message = passing_->message});
    return set(Timer::answer, now + config_.answer_timeout, out);
  }
  passing_.reset();  // no other node responds
  if (leader_ == nobody) announce(now, out);
}

void RingElection::set(Timer timer, Instant at, Effects<Alphabet>& out) {
  TimerEpoch& epoch = timer == Timer::answer ? answer_epoch_ : leader_epoch_;
  out.push_back(SetTimer<Timer>{.timer = timer, .epoch = ++epoch, .at = at});
}

NodeId RingElection::after(NodeId id) const { return id == NodeId(count_) ? NodeId(1) : id.next(); }

}  // namespace lockstep::ring_election
