// What one run comes to.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/check_list.hpp"
#include "sim/world/message_account.hpp"
#include "sim/world/premise_signs.hpp"
#include "sim/world/remarks.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::hosted {
class StepObserver;
}  // namespace lockstep::hosted

namespace lockstep::sim {

class Director;
class EncodedMachine;
class Fabric;
class RealNodes;
class ReplayedCluster;
struct Utilisation;

enum class RunVerdict : std::uint8_t { pass, violated, undecided };
constexpr std::string_view name_of(RunVerdict verdict) {
  return verdict == RunVerdict::pass       ? "pass"
         : verdict == RunVerdict::violated ? "violated"
                                           : "undecided";
}

// A digest as everybody prints it: 16 hexadecimal digits.
[[nodiscard]] std::string digest_text(std::uint64_t digest);

// How often faults of a kind struck somebody who was in a role and a phase.
struct Struck {
  std::string kind;   // as in the scenario: "crash"
  std::string role;   // the victim's; "down", "client", or "" where a fault has no victim
  std::string phase;  // "no leader": nobody leads; else "writing": its disk is busy; else "idle"
  std::uint64_t times = 0;
  friend bool operator==(const Struck&, const Struck&) = default;
};

struct Outcome {
  RunVerdict verdict = RunVerdict::pass;
  std::vector<std::string> reasons;  // why it is not a pass, or what was expected and found
  std::uint64_t digest = 0;          // 0: none, in a world that does not repeat itself
  std::uint64_t steps = 0;
  std::uint64_t delivered = 0;  // messages that a machine received
  std::vector<Violation>
      violations;  // in the order they were found, those a scenario expects among them
  std::vector<std::pair<std::string, double>>
      figures;  // name with unit, value; the same names for every run of a protocol
  std::vector<std::string> witnesses;  // what was seen, sorted
  std::vector<Struck> struck;          // by kind, role and phase
  std::vector<HistoryOperation> history;
  Instant ended;
  std::optional<MessageAccount> messages = {};  // none on real nodes and in a scheduled run
  std::uint64_t client_steps = 0;               // included in `steps`
  std::optional<std::uint64_t> decisions = {};  // of honest nodes; none unless they are checked
  std::shared_ptr<const Utilisation> utilisation = {};  // of links, processors and disks
  CheckList checks = {};
  // Probable mistakes in a user's protocol. Each is also among the reasons, after "warning: ".
  std::vector<std::string> protocol_warnings = {};
  // The samples of each of the protocol's metrics that is a distribution (distribution.hpp).
  std::vector<std::pair<std::string, std::vector<double>>> distributions = {};
  // If the adversary has composed messages, all that it sent, as the JSON of `adversary.sends`.
  std::string composed = {};
  // The operations of a user's service that a script or a walk gave directly to its nodes.
  std::vector<HistoryOperation> node_history = {};
  Remarks remarks = {};  // conclude_checks() also adds their lines to the reasons
  // The figures that include an interval or an operation that was still open at the end of the run.
  // Their true values may be higher, so they satisfy no upper limit.
  std::vector<std::string> lower_bounds = {};
  PremiseSigns signs = {};                      // besides the coverage conditions and the metrics
  std::vector<std::string> skipped_edits = {};  // why each was not applied; also among the reasons

  [[nodiscard]] std::optional<double> find_figure(std::string_view name) const;
  [[nodiscard]] double figure(std::string_view name) const;  // asserts that there is one
  [[nodiscard]] bool is_lower_bound(std::string_view name) const;
};

using Listener = std::function<void(TraceLine&&)>;
// Gets the digest after each step, and a function that describes the step's event and effects.
using DigestListener = std::function<void(std::uint64_t, const std::function<TracedStep()>&)>;

struct RunOptions {
  Listener listener;                        // none: no text is made
  bool digest = true;                       // bench only: what the digest costs
  bool keep_history = true;                 // the outcome carries the history
  std::uint64_t search_steps = 50'000'000;  // of the search for a linearization; beyond: undecided
  RealNodes* real = nullptr;                // the nodes are real processes (real_nodes.hpp)
  // Only for a Protocol without factories: the call creates this object and simulates nothing.
  std::unique_ptr<EncodedMachine>* encoded = nullptr;
  std::unique_ptr<ReplayedCluster>* replay = nullptr;

  Director* director = nullptr;  // chooses the steps (directed.hpp)
  DigestListener digest_listener = {};
  bool tests_shared_state = true;  // of a hosted protocol; a campaign tests only some of its runs
  // Each is shown every step of a hosted protocol's nodes, and must outlive the run.
  std::vector<hosted::StepObserver*> observers = {};
};

using RunFunction = Outcome (*)(const Scenario&, Fabric&, const RunOptions&);

}  // namespace lockstep::sim
