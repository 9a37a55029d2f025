#include "core/two_phase_commit/two_phase_commit.hpp"

namespace lockstep::two_phase_commit {
inline namespace built_in {

using Message = Member::Alphabet::Message;

void Member::step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out) {
  if (std::holds_alternative<Started<Nothing>>(event)) {
    out.push_back(SetTimer<Timer>{Timer::abort, {}, now + config.timeout});
    if (self == coordinator) return commit_if_unanimous(now, out);
    out.push_back(SetTimer<Timer>{Timer::prepare, {}, now + config.work});
  } else if (const auto* received = std::get_if<Received<Message>>(&event)) {
    receive(now, received->from, received->message, out);
  } else if (const auto* fired = std::get_if<TimerFired<Timer>>(&event)) {
    if (role != Role::collecting && role != Role::working) return;  // a late firing
    switch (fired->timer) {
      case Timer::prepare: return become(Role::prepared, out);
      case Timer::commit: return become(Role::committed, out);
      case Timer::abort: return become(Role::aborted, out);
    }
  }
}

void Member::receive(Instant now, NodeId from, const Message& message, Effects<Alphabet>& out) {
  if (std::holds_alternative<Commit>(message)) return become(Role::committed, out);
  if (std::holds_alternative<Abort>(message)) return become(Role::aborted, out);
  if (role == Role::collecting && votes.insert(from).second) commit_if_unanimous(now, out);
}

// The decision is a step of its own, so the timeout can still come first.
void Member::commit_if_unanimous(Instant now, Effects<Alphabet>& out) const {
  if (votes.size() == nodes - 1) out.push_back(SetTimer<Timer>{Timer::commit, {}, now});
}

void Member::become(Role next, Effects<Alphabet>& out) {
  if (role == next) return;
  role = next;
  out.push_back(CancelTimer<Timer>{Timer::abort});
  out.push_back(CancelTimer<Timer>{self == coordinator ? Timer::commit : Timer::prepare});
  if (next == Role::prepared) out.push_back(Send<Message>{coordinator, Prepared{}});
  if (self != coordinator) return;
  const Message decision = next == Role::committed ? Message(Commit{}) : Message(Abort{});
  for (NodeId peer = coordinator.next(); peer <= NodeId(nodes); ++peer)
    out.push_back(Send<Message>{peer, decision});
}

}  // namespace built_in
}  // namespace lockstep::two_phase_commit
