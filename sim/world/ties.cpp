#include "sim/world/ties.hpp"

#include <algorithm>
#include <vector>

namespace lockstep::sim {

void break_ties(Agenda& agenda, Ties ties, Random& random,
                const std::function<bool(Slot)>& may_move) {
  const Instant at = agenda.next().at;
  std::vector<Slot> due, moving;
  while (!agenda.empty() && agenda.next().at == at) {
    if (may_move(due.emplace_back(agenda.pop().slot))) moving.push_back(due.back());
  }
  if (ties == Ties::reversed) std::reverse(moving.begin(), moving.end());
  if (ties == Ties::shuffled) random.shuffle(moving);
  auto next = moving.begin();
  for (const Slot slot : due) agenda.add(at, may_move(slot) ? *next++ : slot);
}

}  // namespace lockstep::sim
