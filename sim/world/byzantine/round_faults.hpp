// Carries out the network faults and crashes of a scenario's `rounds`. A round begins when its
// first message is sent, and several rounds can be under way at once.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "sim/scenario/rounds.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/engine.hpp"

namespace lockstep::byzantine {

// Whether the round's partitions or drops stop the message on its way to `to`.
[[nodiscard]] bool blocks(const Round& round, const Envelope& envelope, Instance to);

class RoundFaults {
 public:
  // `faulty` grows during the run. All arguments must outlive the object.
  RoundFaults(const Host& host, const Declaration& declaration, const Schedule& schedule,
              const std::set<NodeId>& faulty)
      : host_(host), declaration_(declaration), schedule_(schedule), faulty_(faulty) {}
  // For a run without faulty nodes.
  RoundFaults(const Host& host, const Declaration& declaration, const Schedule& schedule)
      : RoundFaults(host, declaration, schedule, no_nodes) {}

  void sends(const Envelope& envelope);
  [[nodiscard]] Passage route(const Envelope& envelope, Instance to);
  // Makes a pass undecided if the nodes sent messages, but none that these faults apply to.
  void finish(sim::Outcome& outcome) const;

  // The round that the message carries, or else the highest round in which its sender has sent.
  [[nodiscard]] std::uint64_t round_of(const Envelope& envelope) const;
  // Whether the node has sent a message of a round after the listed ones.
  [[nodiscard]] bool is_past_schedule(NodeId node) const;
  // When the rounds that have begun will all have healed.
  [[nodiscard]] Instant healed_at() const { return healed_at_; }

 private:
  static inline const std::set<NodeId> no_nodes;

  [[nodiscard]] std::uint64_t highest(Instance instance) const;
  // Begins the round unless it has begun, and returns when it did.
  Instant begin(std::uint64_t number, const Round& round);
  void strike(const Round& round);
  void deliver_held(std::uint64_t number);

  const Host& host_;
  const Declaration& declaration_;
  const Schedule& schedule_;
  const std::set<NodeId>& faulty_;
  std::map<Instance, std::uint64_t> highest_;
  std::map<std::uint64_t, Instant> begun_;
  std::set<std::uint64_t> struck_;  // entries, by their first round
  Instant healed_at_;
  bool saw_message_ = false, saw_round_ = false;
  std::uint64_t highest_round_ = 0;                 // of all nodes
  std::map<std::uint64_t, std::uint64_t> holding_;  // rounds with held messages, and `until_round`
};

}  // namespace lockstep::byzantine
