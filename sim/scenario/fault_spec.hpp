// FaultSpec: all that the simulator knows of one kind of fault, in one place. They stand by
// families: link_faults.cpp, bursts.cpp, processes.cpp, disks.cpp, clock.cpp, adversaries.cpp,
// orders.cpp.
//
// A further kind is a struct in sim/scenario/faults.hpp and its spec here. What is left out of it
// does not compile; tests ask for its row in docs/explanation/faults.md, in
// docs/reference/scenarios.md and in the schema.
#pragma once

#include <concepts>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/faults.hpp"

namespace lockstep::sim {

class Dice;
class FaultInjector;
class Value;
struct Harms;
struct ParseContext;
struct Scenario;
struct Stage;

// A member that has to be given a value.
template <class T>
class Given {
 public:
  template <std::convertible_to<T> From>
  constexpr Given(From&& value) : value_(std::forward<From>(value)) {}
  constexpr operator T() const { return value_; }

 private:
  T value_;
};

// A state that a fault puts a node into.
struct Condition {
  Given<std::string_view> name;
  Given<void (*)(FaultInjector&, std::uint32_t node)> undo;
  Given<bool> heals;  // by a heal; otherwise when the fault ends, or never
  Given<bool> loses;  // nobody can count on such a node
  Given<bool> slows;  // it is later than others: the network is not quiet
};

// What a strike holds until it ends: a rule of the links, or nodes in a condition.
struct Hold {
  std::uint64_t rule = 0;
  const Condition* condition = nullptr;
  EndpointSet who = {};
  std::uint64_t strike = 0;  // the injector's to fill in
  std::string ending = {};   // the timeline's text for the end of a rule
};

// What of a node is not to be trusted where a fault hit it.
enum class Corrupts : std::uint8_t { nothing, clock, disk, word };
// How it looks where a run is drawn: as slow or rough until the next heal, as an instant of its
// own, or only by what it did to links and nodes.
enum class Looks : std::uint8_t { like_its_deeds, slow, rough, instant };
// The actions that undo faults. Heal and restart: first the one, and then the other.
enum class Remedy : std::uint8_t {
  none = 0,
  heal = 1,
  restart = 2,
  heal_and_restart = 3,
  resume = 4
};
constexpr bool includes(Remedy remedies, Remedy one) {
  return (static_cast<unsigned>(remedies) & static_cast<unsigned>(one)) != 0;
}
constexpr std::string_view key_of(Remedy one) {
  return one == Remedy::heal      ? "heal"
         : one == Remedy::restart ? "restart"
         : one == Remedy::resume  ? "resume"
                                  : "";
}

struct FaultStory {
  Given<std::string_view> noun;  // "the cut"
  Given<Looks> looks;
};

// What it means for progress.
struct FaultAftermath {
  Given<Remedy> undone_by;
  // What is left of it where nothing undoes it, in a cluster of so many nodes. None: those whom it
  // hit are lost, but for whom a remedy reaches.
  Given<void (*)(const FaultAction&, std::uint32_t nodes, Harms&)> leaves;
  // How long after its end, or the heal, what it held back may still arrive.
  Given<Duration (*)(const Scenario&, const Fault&)> late;
  // Whether protocols claim to go on after it; otherwise nothing is owed, not even when it is over.
  Given<bool (*)(const Scenario&, const FaultAction&)> survivable;
};

struct FaultSpec {
  // In a scenario.
  Given<std::string_view> key;  // of the action, as in traces
  // Its value. What is wrong there is refused.
  Given<FaultAction (*)(const Value&, const ParseContext&)> read;
  Given<Lasts> lasts;
  // Where more than the kind matters: what is wrong with this one that lasts, or does not; empty
  // where nothing is.
  std::string_view (*objection)(const FaultAction&, bool lasts) = nullptr;
  Given<bool> needs_disk;  // only protocols of which something is durable suffer from it

  // In a run. `who`: whom it hits, in the order of target_lists(). What a strike leaves to be
  // undone is given to `end` when the time of the fault is over.
  Given<Hold (*)(const Fault&, FaultInjector&, const std::vector<EndpointSet>& who)> strike;
  Given<void (*)(FaultInjector&, const Hold&)> end;
  Given<bool> takes_nodes;  // nobody can count on whom it hits: what a fault budget counts
  Given<Corrupts> corrupts;
  bool by_bytes = false;  // what it does depends on how long messages are

  FaultStory story;
  FaultAftermath aftermath;

  // The value that the fuzzer draws. None: it draws no such fault, unless a protocol says how
  // (Attacks::survives).
  Given<Json (*)(Dice&, const Stage&)> draw;
  std::uint32_t least_nodes = 1;
  bool (*fits)(const Stage&) = nullptr;         // what else a scenario must be for it
  Lasts (*drawn_lasts)(const Json&) = nullptr;  // where that depends on what was drawn

  // Released protocols may have a request with this key, which then keeps its meaning.
  bool yields_to_request = false;
};

// Words for some of the above.
inline void nothing_to_end(FaultInjector&, const Hold&) {}
inline void leaves_nothing(const FaultAction&, std::uint32_t, Harms&) {}
void leaves_unclear(const FaultAction&, std::uint32_t, Harms&);  // nobody can say what
inline Duration never_late(const Scenario&, const Fault&) { return Duration(0); }
inline bool always(const Scenario&, const FaultAction&) { return true; }
inline bool never(const Scenario&, const FaultAction&) { return false; }

inline constexpr FaultAftermath no_aftermath{
    .undone_by = Remedy::none, .leaves = leaves_nothing, .late = never_late, .survivable = always};
inline constexpr FaultAftermath unclear_until_healed{
    .undone_by = Remedy::heal, .leaves = leaves_unclear, .late = never_late, .survivable = always};

// Every kind that a scenario of any protocol can have, in the order in which they are read.
[[nodiscard]] const std::vector<const FaultSpec*>& fault_specs();
[[nodiscard]] const FaultSpec* find_fault_spec(std::string_view key);  // null: there is none

}  // namespace lockstep::sim
