#include "sim/world/protocol.hpp"
#include "sim/protocols/flood/adaptor.hpp"
#include "sim/protocols/flood/attacks.hpp"
#include "sim/protocols/flood/picture.hpp"
#include "sim/protocols/flood/spread.hpp"

namespace lockstep::sim {

namespace {
// Without clients, the fetches show whether the network has recovered.
class FloodWatchWithRecovery : public FloodWatchWithSpread {
 public:
  FloodWatchWithRecovery(const Scenario& scenario, const FloodPlan& plan)
      : FloodWatchWithSpread(scenario, plan), expect_(scenario.expect) {}

  void disturbed() { calm_since_ = latest_step(); }
  void complete_figures(Instant end, const ServiceTimeline& timeline, Outcome& outcome) const {
    FloodWatch::complete_figures(end, timeline, outcome);
    tally().doubt_recovery(expect_, calm_since_, end, outcome);
  }

 private:
  const Expect& expect_;
  Instant calm_since_;  // the last step before the last fault
};

// Of this file alone: then the compiler knows everybody who calls what is made of it.
struct SimulatedFlood : FloodProtocol {
  using Watch = FloodWatchWithRecovery;
  static constexpr HookSet hooks = {Hook::orders,          Hook::disk_contents, Hook::flaw_in,
                                    Hook::released,        Hook::take_news,     Hook::needs_room,
                                    Hook::hears_full_disk, Hook::disturbed};
  static constexpr auto picture_facts = flood_picture_facts;
};
}  // namespace

inline namespace built_in {
Protocol flood_protocol() {
  return simulated_protocol<SimulatedFlood>(flood_format(), flood_attacks());
}
}  // namespace built_in

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(template, lockstep::flood::Message);
