#include "node/harness/client_network.hpp"

#include "sim/world/purpose.hpp"

namespace lockstep::processes {

ClientNetwork::ClientNetwork(const sim::Scenario& scenario, Clock& clock)
    : clock_(clock),
      routes_(sim::make_loop_fabric(scenario)),
      channels_(scenario, *routes_, unused_agenda_,
                mix_seed(scenario.seed, static_cast<std::uint64_t>(sim::Purpose::post))) {}

void ClientNetwork::carry(std::uint32_t from, std::uint32_t to, std::function<void()> arrive) {
  const Instant now = clock_.now();
  const sim::Channels::Fate fate = channels_.dispatch(now, from, to, 0);
  if (!fate.lost.empty()) return channels_.count_loss(now, fate);
  const auto send = [&](const sim::Channels::Copy& copy) {
    const Instant due =
        fate.flow ? now + routes_->route(from, to).latency + copy.late : copy.arrives;
    clock_.at(due, [this, from, to, arrive] {
      if (channels_.is_cut(from, to)) return channels_.count_loss(&sim::LostMessages::cut);
      arrive();
    });
  };
  send(fate.copy);
  if (!fate.duplicate) return;
  ++channels_.counts.doubled;
  send(*fate.duplicate);
}

}  // namespace lockstep::processes
