#include "sim/world/faults/traitor_policy.hpp"

#include <algorithm>

namespace lockstep::sim {

bool selects(const Treason& strategy, const MessageHeader& message) {
  const auto& to = strategy.to;
  if (!to.empty() && std::count(to.begin(), to.end(), message.to) == 0) return false;
  if (!strategy.camps.empty() && camp_of(strategy, message.to) == strategy.camps.size())
    return false;
  if (!strategy.message.empty() && strategy.message != message.name) return false;
  if (!strategy.phase.empty())
    return strategy.phase == message.name || strategy.phase == message.phase;
  const bool selects_all = to.empty() && strategy.camps.empty() && strategy.message.empty();
  return !selects_all || !is_client(message.to);
}

std::size_t camp_of(const Treason& strategy, NodeId receiver) {
  if (strategy.camps.empty()) return receiver.value() % client_base;
  const auto camp =
      std::find_if(strategy.camps.begin(), strategy.camps.end(), [&](const auto& members) {
        return std::count(members.begin(), members.end(), receiver) != 0;
      });
  return static_cast<std::size_t>(camp - strategy.camps.begin());
}

std::int64_t amount_for(const Treason& strategy, NodeId receiver) {
  if (strategy.kind != Treason::Kind::equivocate) return strategy.amount;
  const std::size_t factor = camp_of(strategy, receiver);
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(strategy.amount) * factor);
}

bool TraitorPolicy::apply(const std::vector<const Treason*>& strategies, MessageHeader message,
                          Random& random, const Editor& edit) {
  bool forged = false;
  for (const Treason* strategy : strategies) {
    if (!selects(*strategy, message)) continue;
    std::uint32_t& uses = uses_[message.from][strategy];
    const bool used_up = uses == strategy->times, forges = strategy->kind == Treason::Kind::forge;
    // Recorded runs depend on this difference: only a coalition forges a message twice, and only a
    // coalition consumes a random number for a strategy that is used up.
    if (mode_ == Mode::single && (used_up || (forges && forged))) continue;
    if (!random.chance(strategy->ratio) || used_up) continue;
    const bool drops = strategy->kind == Treason::Kind::silent;
    const auto name = drops ? message.name : edit(*strategy);
    if (!name) continue;
    ++uses;
    done_.insert(strategy->kind);
    if (drops) return false;
    message.name = *name;
    if (forges) forged = strategy->sender != message.from;
  }
  return true;
}

}  // namespace lockstep::sim
