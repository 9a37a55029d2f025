// Attacks: how the fuzzer draws scenarios of a protocol, and what the protocol owes after them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/kinds.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// Whether those that are left can go on when so many are lost: as long as they are a majority.
[[nodiscard]] bool majority_goes_on(const Scenario& scenario, std::size_t lost);

// The network on which a protocol with its default timeouts must keep its leader
// (sim/search/fuzz/uneven_links.hpp).
struct TimelyLinks {
  Duration longest_delay;        // of one message
  Duration elected_within = {};  // from the start of the run
  Duration observed_for;         // after the election; several timeouts
  // Changes the finished scenario, whose assertion needs the state field `leader`.
  void (*adjust)(Sketch&) = nullptr;
};

struct Attacks {
  std::vector<FaultKind> survives;           // in the order in which a seed draws them
  std::vector<Unreachable> unreachable;      // witnesses that coverage does not ask for
  std::vector<std::string_view> roles;       // whom faults are aimed at, the ruling one first
  void (*draw_settings)(Sketch&) = nullptr;  // config, network, disk: what settles stage.beat
  void (*draw_workload)(Sketch&) = nullptr;  // what needs to know how long the faults last
  const char* hand_over =
      nullptr;                // the verb by which a leader gives way, to be told it in the end
  bool linearizable = false;  // claimed of every scenario
  bool keeps_leader = false;  // claimed where everybody sees everybody again
  // How long it must be quiet in the end to be judged, beside what is owed.
  Duration (*judged_after)(const Scenario&) = nullptr;
  bool (*goes_on)(const Scenario&, std::size_t lost) = majority_goes_on;
  // The time within which progress is owed after the last disturbance, generously; none: too much
  // is slow to say. What the network loses is not in it.
  std::optional<Duration> (*owes)(const Scenario&, const Harms&) = nullptr;
  // Set if the number of tolerated traitors depends on the settings: draw_settings then chooses
  // Stage::culprits. Otherwise the fuzzer chooses them, within the protocol's fault bound.
  bool chooses_culprits = false;
  std::optional<TimelyLinks> timely_links = {};  // none: the protocol has no leader to keep
  // A node whose disk stays full or stalled counts as lost. Otherwise no progress is required then.
  bool outlives_bad_disks = false;
  // The settings that a campaign will put into each `config`, as JSON. See FaultModel.
  std::string fixed_config = {};
  // False if generated scenarios have no workload, although the protocol has clients.
  bool draws_clients = true;
};

// What the protocols' estimates share.

// How long a message takes at most; `calm`: nothing is held back any more.
[[nodiscard]] Duration longest_message(const Scenario& scenario, bool calm);
// How long clients may take, in the worst case, to ask for something and to ask the right server.
[[nodiscard]] std::optional<Duration> clients_need(const Scenario& scenario, const Harms& harms);

}  // namespace lockstep::sim
