// How the Bully election is attacked: what a random cluster is made of, what it survives, and what
// it owes.
#include "sim/protocols/bully/attacks.hpp"

#include <algorithm>

#include "sim/protocols/bully/format.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {
namespace {

void draw_bully_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Duration heartbeat = milliseconds(100), silence = milliseconds(500), answer = milliseconds(200);
  if (dice.one_in(2)) {
    heartbeat = dice.duration(milliseconds(10), milliseconds(300));
    silence = heartbeat * dice.between(sketch.owes ? 3 : 2, 8);
    answer = dice.duration(heartbeat / 2, heartbeat * 4);
    const Duration coordinator = answer * dice.between(3, 6);
    sketch.scenario["config"] = {{"heartbeat", to_text(heartbeat)},
                                 {"heartbeat_timeout", to_text(silence)},
                                 {"answer_timeout", to_text(answer)},
                                 {"coordinator_timeout", to_text(coordinator)}};
  }
  if (dice.one_in(8)) sketch.scenario["config"]["start_with_highest"] = true;
  sketch.stage.beat = silence;
  sketch.guarded = false;
  const Duration room = std::min(answer, silence - heartbeat) * 9 / 20;  // a round trip in time
  Json network = Json::object();
  network["latency"] = draw_latency_up_to(dice, sketch.owes ? room / 2 : silence * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  draw_noise(sketch, sketch.owes ? room / 2 : silence * 4);
  if (Json& noise = sketch.scenario["network"];
      noise.contains("duplicate") && !noise.contains("ordering") && dice.one_in(2))
    noise["duplicate_by"] = dice.span(heartbeat, silence * 4);
}

// A process without a log has no disk to suffer. Left out besides: every traitor, since one that is
// silent or says again what it said before is enough to break Bully's rules.
std::vector<FaultKind> bully_survives() {
  auto kinds = usual({"partition", "cut", "isolate", "swizzle", "clog", "lose", "duplicate",
                      "corrupt", "reorder", "delay", "slow_link", "throttle"});
  kinds.push_back(crash_without_disk());
  for (const FaultKind& kind : usual({"pause", "clock"})) kinds.push_back(kind);
  kinds.push_back(told("start_election"));
  for (const FaultKind& kind : usual({"heal", "restart"})) kinds.push_back(kind);
  return kinds;
}

// Bully needs no majority, but those that are left must all see one another. The writes of
// clients need a majority.
bool anybody_goes_on(const Scenario& scenario, std::size_t lost) {
  return scenario.workload.clients > 0 ? majority_goes_on(scenario, lost) : lost < scenario.nodes;
}

std::optional<Duration> owes_bully(const Scenario& scenario, const Harms& harms) {
  const bully::Config bully = bully_settings(scenario);
  // What is claimed of a quiet network is claimed between faults as well.
  const Duration message = longest_message(scenario, false);
  const bool quick = message * 2 < bully.answer_timeout &&
                     bully.answer_timeout + message * 2 < bully.coordinator_timeout &&
                     bully.heartbeat + message * 2 < bully.heartbeat_timeout;
  // The published algorithm takes silence for a crash, so it cannot cope with one-way cuts.
  if (!quick || harms.one_way) return std::nullopt;
  const auto clients = clients_need(scenario, harms);
  if (!clients) return std::nullopt;
  // A late copy counts as a new message, and can start an election whose messages are copied too.
  return (bully.heartbeat_timeout + bully.answer_timeout + bully.coordinator_timeout) * 2 +
         message * 10 + harms.late + scenario.network.duplicate_by * (2 * scenario.nodes) +
         *clients;
}

}  // namespace

Attacks bully_attacks() {
  return {.survives = bully_survives(),
          .unreachable = {{"lied", "the protocol does not tolerate falsified messages"},
                          {"equivocated", "the protocol does not tolerate equivocation"},
                          {"forged", "the protocol does not tolerate forged senders"},
                          {"twins", "the protocol does not tolerate two nodes with the same ID"},
                          {"kept_silent", "Bully assumes that every running node responds"},
                          {"replayed", "Bully cannot detect replayed messages"}},
          .roles = {"coordinator", "follower"},
          .draw_settings = draw_bully_settings,
          .goes_on = anybody_goes_on,
          .owes = owes_bully,
          .timely_links = TimelyLinks{.longest_delay = milliseconds(80),
                                      .elected_within = seconds(3),
                                      .observed_for = seconds(5)},
          .draws_clients = false};
}

}  // namespace lockstep::sim
