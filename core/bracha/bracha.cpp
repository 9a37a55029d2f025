#include "core/bracha/bracha.hpp"

#include <algorithm>

namespace lockstep::bracha {
inline namespace built_in {
namespace {

// Counts the statement unless its signer has been counted, and returns the votes for its value.
std::int64_t count_vote(FlatMap<NodeId, std::string>& votes, const Statement& statement) {
  votes.insert(statement.signer, statement.value);
  return std::count_if(votes.begin(), votes.end(),
                       [&](const auto& vote) { return vote.second == statement.value; });
}

}  // namespace

template <class T>
void Bracha::send_to_all(const T& message, Effects<Alphabet>& out) {
  const T own = committee_.sign(message);
  for (NodeId peer(1); peer <= NodeId(committee_.nodes); ++peer) {
    if (peer != committee_.self()) out.emplace_back(Send<Message>{peer, own});
  }
  handle(own, out);
}

void Bracha::step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
  if (const auto* asked = std::get_if<Requested<Broadcast>>(&event)) {
    const Slot slot{committee_.self(), ++broadcasts_};
    out.push_back(Notify<Alphabet::Notice>{Proposed{slot, asked->request.value}});
    send_to_all(Initial{{slot, asked->request.value}}, out);
  } else if (const auto* received = std::get_if<Received<Message>>(&event)) {
    const auto handle_authentic = [&](const auto& message) {
      if (committee_.verify(message)) handle(message, out);
    };
    std::visit(handle_authentic, received->message);
  }
}

void Bracha::handle(const Initial& initial, Effects<Alphabet>& out) {
  if (initial.signer != initial.slot.sender) return;
  if (!tallies_[initial.slot].echoes.contains(committee_.self())) send_to_all(Echo{initial}, out);
}

// Two quorums share an honest node, which echoes once. So only one value can gather a quorum.
void Bracha::handle(const Echo& echo, Effects<Alphabet>& out) {
  if (count_vote(tallies_[echo.slot].echoes, echo) >= committee_.quorum()) become_ready(echo, out);
}

// Of f + 1 ready nodes one is honest, so it is safe to join them. Of 2f + 1, f + 1 are honest, so
// every honest node will join them and deliver as well.
void Bracha::handle(const Ready& ready, Effects<Alphabet>& out) {
  Tally& tally = tallies_[ready.slot];
  const std::int64_t votes = count_vote(tally.readies, ready), f = committee_.f();
  if (votes >= f + 1) become_ready(ready, out);
  if (votes < 2 * f + 1 || tally.delivered) return;
  tally.delivered = true;
  ++deliveries_;
  out.push_back(Notify<Alphabet::Notice>{Delivered{ready.slot, ready.value, ready.slot.sender}});
}

void Bracha::become_ready(const Statement& statement, Effects<Alphabet>& out) {
  if (!tallies_[statement.slot].readies.contains(committee_.self()))
    send_to_all(Ready{statement}, out);
}

}  // namespace built_in
}  // namespace lockstep::bracha
