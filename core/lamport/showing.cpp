// What a node shows in replicated mode: the committed entries, in the order of their stamps.
// A mixed cluster also shows every other durable entry, provisionally.
#include <algorithm>
#include <utility>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

// Null if all are shown, or if a stream lacks its next entry, which might be the earliest.
const Entry* Lamport::next_committed() {
  const View& view = agreement_.committed;
  const Entry* earliest = nullptr;
  for (const auto& [stream, upto] : view.upto) {
    Number& examined = examined_[stream];
    if (examined >= upto) continue;
    const Number next = view.next_after(stream, std::max(examined, log_.dropped(stream)));
    examined = std::min(next.previous(), upto);
    if (next > upto) continue;
    if (next > log_.durable(stream)) return nullptr;
    const Entry& entry = log_.at(stream, next);
    if (earliest == nullptr || entry.stamp < earliest->stamp) earliest = &entry;
  }
  return earliest;
}

void Lamport::show_committed(Turn turn, std::size_t most) {
  Forwarding& waiting = std::get<Replicated>(mode_).waiting;
  for (; most > 0; --most) {
    const Entry* const entry = next_committed();
    if (entry == nullptr) break;
    examined_[entry->stamp.node] = entry->number;
    const Stamp stamp = show({entry->stamp.node, entry->number}, turn.out);
    answer_askers(entry->origin, stamp);
    if (const auto id = waiting.acknowledge(turn.now, config_, entry->origin))
      answer(*id, Posted{{}, entry->origin.sequence, stamp});
  }
  if (!awaited_.empty() && includes(examined_, awaited_)) awaited_ = {};
}

void Lamport::show_durable(Out& out) {
  for (const auto& [stream, durable] : log_.durable()) {
    Number& shown = provisional_[stream];
    for (shown = std::max({shown, count_of(examined_, stream), log_.dropped(stream)});
         shown < durable;) {
      if (!agreement_.committed.excludes(stream, ++shown)) show({stream, shown}, out);
    }
  }
}

// The committed view usually has all provisional entries. The leader stamps the others again.
void Lamport::withdraw_provisional() {
  const View& view = agreement_.committed;
  if (!provisional_.empty()) awaited_ = view.upto;
  bool has_hidden = false;
  for (const auto& [stream, shown] : std::exchange(provisional_, {})) {
    const Number upto = count_of(view.upto, stream);
    Number& examined = examined_[stream];
    for (Number next = std::max(examined, log_.dropped(stream)).next(); next <= shown; ++next) {
      if ((next > upto || view.excludes(stream, next)) && log_.hide(stream, next))
        has_hidden = true;
    }
    examined = std::min(shown, upto);
  }
  if (has_hidden) examined_.clear();  // such an entry may have displaced a committed one
}

}  // namespace lockstep::lamport
