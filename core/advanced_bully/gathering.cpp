// Under a joint roster a new voter takes over the guarded values of a quorum of the old ones before
// it votes: so what was acknowledged is with a quorum of the new list when that has a leader. Where
// there may be liars a value needs more witnesses than can lie, and one of them may keep it back.
#include <algorithm>

#include "core/advanced_bully/advanced_bully.hpp"
#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::advanced_bully {
namespace {

constexpr int most_pauses = 8;

// At 1 Mbit/s, in whole KiB.
Duration time_to_send(const std::vector<fencing::Action>& piece) {
  std::size_t bytes = 0;
  for (const fencing::Action& action : piece) bytes += action.key.size() + action.value.size();
  return milliseconds(8) * static_cast<std::int64_t>(bytes / 1024);
}

}  // namespace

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

// A new voter asks again at every timeout and every ELECTION, while the piece may still be on a
// slow link. The piece is repeated only after its time at 1 Mbit/s, and then ever more seldom.
void AdvancedBully::on(Turn& turn, NodeId from, const ValuesWanted& message) {
  if (!roster_.is_joint()) return;
  std::optional<SentPiece>& latest = peers_[from].piece;
  const bool again = latest && latest->from == message.from;
  if (again && turn.now < latest->at + latest->pause) return;
  Values values{message.from, resource_.piece(message.from)};
  const Duration least = time_to_send(values.piece);
  const Duration pause = again ? std::clamp(latest->pause * 2, least, least * most_pauses) : least;
  latest = SentPiece{message.from, turn.now, pause};
  send(turn, from, std::move(values));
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
