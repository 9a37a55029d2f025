#include "node/harness/client_network.hpp"

#include "sim/world/faults/draw.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::processes {

ClientNetwork::ClientNetwork(const sim::Scenario& scenario, const sim::Links& links, Clock& clock)
    : links_(links),
      clock_(clock),
      random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(sim::Purpose::post))),
      latency_(scenario.network.latency),
      distances_(scenario),
      loss_(scenario.network.loss),
      duplicate_(scenario.network.duplicate) {}

void ClientNetwork::calm() { loss_ = duplicate_ = Ratio{}; }

void ClientNetwork::carry(std::uint32_t from, std::uint32_t to, std::function<void()> arrive) {
  if (links_.is_cut(from, to) || random_.chance(loss_)) {
    ++lost_;
    return;
  }
  if (random_.chance(duplicate_)) {
    ++doubled_;
    copy(from, to, arrive);
  }
  copy(from, to, arrive);
}

void ClientNetwork::copy(std::uint32_t from, std::uint32_t to,
                         const std::function<void()>& arrive) {
  const Duration late =
      sim::draw_latency(latency_, random_) + distances_.one_way(from, to) + links_.extra(from, to);
  clock_.at(clock_.now() + late, [this, from, to, arrive] {
    if (links_.is_cut(from, to)) {
      ++lost_;
    } else {
      arrive();
    }
  });
}

}  // namespace lockstep::processes
