#include "sim/world/silent_traitors.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim {
namespace {

bool drops_everything_to(const std::vector<Treason>& does, NodeId receiver) {
  for (const Treason& treason : does) {
    if (!treason.to.empty() && std::ranges::count(treason.to, receiver) == 0) continue;
    // These send further messages, which a later strategy does not see.
    if (treason.kind == Treason::Kind::replay || treason.kind == Treason::Kind::collude) break;
    if (treason.kind == Treason::Kind::silent && treason.message.empty() && treason.phase.empty() &&
        treason.ratio.numerator >= treason.ratio.denominator && treason.times == UINT32_MAX)
      return true;
  }
  return false;
}

}  // namespace

void SilentTraitors::note(std::uint32_t node, const std::vector<Treason>* does) {
  ignored_.erase(node);
  if (does == nullptr) return;
  EndpointSet ignored;
  for (std::uint32_t other = 0; other < nodes_; ++other) {
    if (other != node && drops_everything_to(*does, NodeId(other + 1))) ignored.push_back(other);
  }
  if (!ignored.empty()) ignored_.emplace(node, std::move(ignored));
}

bool SilentTraitors::sends_nothing(std::uint32_t node) const {
  const auto found = ignored_.find(node);
  return found != ignored_.end() && found->second.size() + 1 == nodes_;
}

Links SilentTraitors::with_cuts(Links links) const {
  for (const auto& [traitor, ignored] : ignored_) {
    if (!sends_nothing(traitor)) links.cut({traitor}, ignored);
  }
  return links;
}

}  // namespace lockstep::sim
