// Under a joint roster a new voter takes over the guarded values of a quorum of the old ones before
// it votes: so what was acknowledged is with a quorum of the new list when that has a leader. Where
// there may be liars a value needs more witnesses than can lie, and one of them may keep it back.
#include <algorithm>

#include "core/advanced_bully/advanced_bully.hpp"
#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::advanced_bully {

void AdvancedBully::begin_gathering() {
  gathering_ = {};
  if (!may_lead()) return;
  for (const Seat& old : roster_.outgoing) {
    if (old.node != self()) gathering_.sources[old.node] = {};
  }
}

void AdvancedBully::ask_for_values(Turn& turn, NodeId of) {
  if (const auto* source = gathering_.sources.find(of)) send(turn, of, ValuesWanted{source->next});
}

// Asks those again that have not told all.
bool AdvancedBully::waits_for_values(Turn& turn) {
  if (gathering_.sources.empty()) return false;
  std::vector<NodeId> done;
  for (const Seat& old : roster_.outgoing) {
    if (!gathering_.sources.contains(old.node)) done.push_back(old.node);
  }
  if (lists_.is_old_quorum(done, {})) return false;
  for (const Seat& old : roster_.outgoing) ask_for_values(turn, old.node);
  return true;
}

void AdvancedBully::on(Turn& turn, NodeId from, const ValuesWanted& message) {
  if (roster_.is_joint()) send(turn, from, Values{message.from, resource_.piece(message.from)});
}

void AdvancedBully::on(Turn& turn, NodeId from, const Values& message) {
  auto* const source = gathering_.sources.find(from);
  if (source == nullptr || source->next != message.from) return;
  if (message.piece.empty()) return (void)gathering_.sources.erase(from);
  // Resources that were full of different keys have merged: but a liar's must end.
  constexpr std::uint64_t merged = 16;
  source->told += message.piece.size();
  if (source->told > merged * config_.resource.keys) return;
  for (const fencing::Action& action : message.piece) {
    std::string bytes;
    wire::encode(action, bytes);
    std::vector<NodeId>& witnesses = gathering_.witnesses[sha256(bytes)];
    const auto place = std::lower_bound(witnesses.begin(), witnesses.end(), from);
    if (place == witnesses.end() || *place != from) witnesses.insert(place, from);
    if (lists_.vouches(witnesses) && resource_.take_over(action)) persist(turn, Retained{action});
  }
  source->next = message.piece.back().key + '\0';
  ask_for_values(turn, from);
}

}  // namespace lockstep::advanced_bully
