// What a node shows, and in multicast when: Lamport's rule that a request is granted once every
// process was heard with a later time (1978, the mutual exclusion of its second half). Links need
// not be FIFO: a word of a clock says how many messages were stamped before it, and counts when
// those are here.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

// At `time` the node had stamped `count` messages.
void Lamport::pass(NodeId node, LamportTime time, Number count) {
  auto& multicast = std::get<Multicast>(mode_);
  LamportTime& passed = multicast.passed[node];
  Promise& promised = multicast.promised[node];
  const Number here = log_.durable(node);
  if (count <= here) {
    passed = std::max(passed, time);
  } else if (time > promised.time) {
    promised = {time, count};
  }
  if (promised.count <= here) passed = std::max(passed, promised.time);
}

void Lamport::deliver(Out& out) {
  auto& multicast = std::get<Multicast>(mode_);
  if (multicast.unshown.empty() || !may_extend_stream()) return;
  if (roster_.names_folders() ? !multicast.flushed : !votes()) return;
  LamportTime passed = clock_.time();
  const auto stream_by = [&](NodeId node) {
    return roster_.names_folders() ? peers_[node].stream : node;
  };
  for (const Seat& voter : roster_.voters) {
    if (voter.node == self_) continue;
    if (held_by(voter) == nullptr) return;
    passed = std::min(passed, multicast.passed[stream_by(voter.node)]);
  }
  const auto everybody_holds = [&](Place place) {
    for (const auto& [node, folder] : roster_.voters) {
      const bool holds = node == self_ || stream_by(node) == place.first ||
                         peers_.held(node, place.first) >= place.second;
      if (!holds) return false;
    }
    return true;
  };
  // After a restart the whole log waits here. Later steps deliver the rest.
  for (std::uint32_t left = most_in_a_step; left > 0 && !multicast.unshown.empty(); --left) {
    const auto next = multicast.unshown.begin();
    const Place place{next->first.node, next->second};
    if (next->first.time > passed || !everybody_holds(place)) return;
    multicast.delivered = std::max(multicast.delivered, next->first);
    multicast.unshown.erase(next);
    if (agreement_.committed.excludes(place.first, place.second)) continue;
    const Entry& entry = log_.at(place.first, place.second);
    answer_askers(entry.origin, show(place, out));
  }
}

// Returns the stamp under which the entry's message is shown.
Stamp Lamport::show(Place place, Out& out) {
  const Stamp stamp = log_.at(place.first, place.second).stamp;
  if (stamp <= log_.last_shown() && log_.order().contains(stamp)) return stamp;
  const Log::Outcome outcome = log_.show(place.first, place.second);
  if (outcome.kept == stamp) out.emplace_back(Notify<Notice>{Shown{stamp}});
  if (outcome.dropped) out.emplace_back(Notify<Notice>{Merged{outcome.kept, *outcome.dropped}});
  return outcome.kept;
}

}  // namespace lockstep::lamport
