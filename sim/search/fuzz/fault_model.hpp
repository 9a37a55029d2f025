// The faults that a subject tolerates. Generators, `shrink` and `explore` ask this model, and not
// the declarations from which it is built: a protocol's Attacks or Fuzzing, the defaults for
// servers and Maelstrom programs, and the scenario key `fuzz`.
//
// The model has the assumptions that the text of a scenario shows: kinds, targets and times.
// FaultBound says which sets of nodes may be traitors. Assumptions that depend on the course of a
// run, such as the bound on delays, belong to the key `limits`. confine() writes that key, and the
// run enforces it.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/fuzz_limits.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim {

class FaultModel {
 public:
  // `scenario` is an object, and needs no keys. Throws ScenarioError, which names `file`, if its
  // key `fuzz` is invalid or lists a fault that the protocol does not tolerate.
  FaultModel(const Protocol& protocol, const Json& scenario, const std::string& file = "scenario");

  // The protocol, with only the tolerated kinds in its attacks. Pass this to the generators.
  [[nodiscard]] const Protocol& protocol() const {
    return narrowed_ ? *narrowed_ : configured_ ? *configured_ : declared_;
  }
  // The tolerated kinds, without the actions that only end faults.
  [[nodiscard]] std::vector<std::string> kinds() const;
  [[nodiscard]] bool allows(std::string_view kind) const;
  [[nodiscard]] bool allows(FaultType type) const { return allows(type->key); }
  // Whether the protocol tolerates the kind, but the key `fuzz` leaves it out.
  [[nodiscard]] bool excludes(std::string_view kind) const;
  [[nodiscard]] bool excludes(FaultType type) const { return excludes(type->key); }
  [[nodiscard]] const FuzzLimits& written() const { return written_; }
  // Whether faults may hit only some nodes, or only at some times.
  [[nodiscard]] bool has_scope() const { return has_targets() || has_window(); }
  // Whether the key `fuzz` allows less than the protocol's declaration.
  [[nodiscard]] bool is_narrowed() const { return narrowed_ || has_scope(); }

  // Each entry names one way in which the scenario exceeds the model, such as a kind of fault.
  [[nodiscard]] std::set<std::string> excesses(const Json& settings,
                                               const DraftFaults& faults) const;
  // The entry for the keys `rounds`, `twins` and `adversary`, or an empty string.
  [[nodiscard]] std::string objection_to_rounds(const Json& scenario) const;
  // Adds the declared limits. Redirects, shortens or removes the faults that the key `fuzz` does
  // not allow; the caller must then renew the liveness deadlines. `keeps_cluster` leaves `network`
  // and `down` alone, because a user has written them. A second call changes nothing.
  void confine(Draft& draft, bool keeps_cluster) const;

 private:
  // The earliest and the latest time at which a fault can strike.
  struct Strikes {
    Duration first, last;
  };

  void narrow(const std::string& file);
  [[nodiscard]] bool has_targets() const;
  [[nodiscard]] bool has_window() const;
  // False for a request, and for an action that only ends faults.
  [[nodiscard]] bool disturbs(const DraftFault& fault) const;
  // The kind under which `fuzz.faults` and the protocol's declaration allow the fault.
  [[nodiscard]] FaultType kind_of(const DraftFault& fault) const;
  [[nodiscard]] static Strikes strikes_after(Strikes previous, const DraftFault& fault);
  [[nodiscard]] Duration time_left(Strikes strikes) const;
  [[nodiscard]] bool is_in_window(const DraftFault& fault, Strikes strikes) const;
  [[nodiscard]] bool is_target(const std::string& name, const DraftFault& fault) const;
  [[nodiscard]] bool hits_only_targets(const DraftFault& fault) const;
  // Returns an entry for excesses(), or an empty string.
  [[nodiscard]] std::string objection_to(const DraftFault& fault, Strikes strikes) const;
  void fit_to_scope(DraftFault& fault, Strikes strikes) const;
  void confine_cluster(Draft& draft) const;

  const Protocol& declared_;
  std::optional<Protocol> narrowed_;
  FuzzLimits written_;
  std::vector<std::string> allowed_;
  std::optional<Protocol> configured_;  // if the protocol's stakes may depend on a fixed `config`
};

}  // namespace lockstep::sim
