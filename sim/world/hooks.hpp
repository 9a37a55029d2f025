// The optional members of a protocol P, its state machine and its checker.
// docs/reference/built_in_protocols.md says what each one is for.
//
// The simulator calls the hooks that it finds. A protocol also lists them in P::hooks, so that a
// hook with a wrong name or signature is a compile error instead of a check that never runs.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/checked_rules.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/encoded_machine.hpp"
#include "sim/world/serving.hpp"
#include "sim/world/simulated.hpp"

namespace lockstep::sim {

enum class Hook : std::uint8_t {
  // Of the protocol.
  wiped,
  orders,
  cluster_operator,
  disk_contents,
  released_records_kept,
  shares_memory,
  field,
  flaw_in,
  needs_room,
  hears_full_disk,
  well_formed,
  has_registers,
  byzantine,
  repair,
  proposal,
  checker,
  spell_out,
  // Of the state machine.
  released,
  obsolete,
  // Of the checker.
  sent,
  delivered,
  clock_tells,
  disturbed,
  corrupted,
  refounded,
  stopped,
  ends_run,
  take_news,
  elected,
  note_quiet,
  client_stepped,
  judge_clients,
  checked_rules,
  // The defaults of PlainWatch that the checker replaces.
  started,
  crashed,
  judge_quiet,
  finished,
  take_change,
  leader_since,
  violations,
  add_witnesses,
  add_figures,
  // Of the checker again.
  wire_size,
  local_delivery,
  idle_checks,
  // Of the protocol again, because released enumerators keep their values.
  client_connections,
  second_connection,
  // Of the protocol.
  turn_into,
  protocol_warnings,
  // Of the checker.
  transmits,
  admits,
  count
};

// Released protocols have these hooks without listing them.
constexpr bool may_be_unlisted(Hook hook) {
  return hook == Hook::transmits || hook == Hook::admits;
}

class HookSet {
 public:
  constexpr HookSet() = default;
  constexpr HookSet(std::initializer_list<Hook> hooks) {
    for (const Hook hook : hooks) bits_ |= bit(hook);
  }
  [[nodiscard]] constexpr bool contains(Hook hook) const { return (bits_ & bit(hook)) != 0; }

 private:
  static constexpr std::uint64_t bit(Hook hook) {
    return std::uint64_t{1} << static_cast<int>(hook);
  }
  std::uint64_t bits_ = 0;
};

// provides::NAME<P> is true if P has the hook NAME.
namespace provides {

template <class P>
using Alphabet = typename P::Machine::Alphabet;

// Arguments for the expressions below, which are never evaluated.
template <class P>
struct Arguments {
  typename P::Watch& watch;
  typename P::Machine& machine;
  const typename P::Config& config;
  typename Alphabet<P>::Message& message;
  std::vector<typename Alphabet<P>::Record>& records;
  Effect<Alphabet<P>>& effect;
  Effects<typename P::Client::Alphabet>& client_effects;
  const Scenario& scenario;
  const lockstep::byzantine::CorruptedKeys& keys;
  const std::string& name;
  EncodedEffect& encoded;
  Instant now;
  NodeId node;
  std::uint32_t index;
  std::uint64_t number;
  P& protocol;
  const Event<Alphabet<P>>& event;
  Channels::Fate& fate;
};

// Defines the concept, and the overload of check() that compares it with P::hooks.
#define LOCKSTEP_HOOK_IF(name, signature, ...)                                              \
  template <class P>                                                                        \
  concept name = __VA_ARGS__;                                                               \
  template <class P>                                                                        \
  constexpr void check(std::integral_constant<Hook, Hook::name>) {                          \
    static_assert(name<P> || !P::hooks.contains(Hook::name),                                \
                  "P::hooks lists Hook::" #name ", which needs " signature                  \
                  "; check the name and the parameters");                                   \
    static_assert(!name<P> || P::hooks.contains(Hook::name) || may_be_unlisted(Hook::name), \
                  "the protocol has " signature "; add Hook::" #name " to P::hooks");       \
  }                                                                                         \
  static_assert(static_cast<int>(Hook::name) < 64)
#define LOCKSTEP_HOOK(name, signature, ...) \
  LOCKSTEP_HOOK_IF(                         \
      name, signature, requires(Arguments<P> & a) { __VA_ARGS__; })
// The address of an inherited member has the same type as in PlainWatch.
#define LOCKSTEP_OVERRIDE(name, ...)                                                    \
  LOCKSTEP_HOOK_IF(                                                                     \
      name, "a Watch::" #name " that replaces the one in PlainWatch",                   \
      std::derived_from<typename P::Watch, PlainWatch> && !requires {                   \
        { &P::Watch::__VA_ARGS__ } -> std::same_as<decltype(&PlainWatch::__VA_ARGS__)>; \
      })

LOCKSTEP_HOOK(wiped, "P::make(node, scenario, config, seed, wiped)",
              a.protocol.make(a.node, a.scenario, a.config, a.number, a.index));
LOCKSTEP_HOOK(orders, "P::orders(config)", a.protocol.orders(a.config));
LOCKSTEP_HOOK(cluster_operator, "P::Operator", typename P::Operator);
LOCKSTEP_HOOK(disk_contents, "P::DiskContents", typename P::DiskContents);
LOCKSTEP_HOOK(released_records_kept, "P::released_records_kept", P::released_records_kept);
LOCKSTEP_HOOK(shares_memory, "P::shares_memory(message)", a.protocol.shares_memory(a.message));
LOCKSTEP_HOOK(field, "P::field(machine, name)", a.protocol.field(std::as_const(a.machine), a.name));
LOCKSTEP_HOOK(flaw_in, "P::flaw_in(records)", a.protocol.flaw_in(a.records));
LOCKSTEP_HOOK(needs_room, "P::needs_room(message)",
              a.protocol.needs_room(std::as_const(a.message)));
LOCKSTEP_HOOK(hears_full_disk, "P::hears_full_disk", P::hears_full_disk);
LOCKSTEP_HOOK(well_formed, "P::well_formed(message)", a.protocol.well_formed(a.message));
LOCKSTEP_HOOK(has_registers, "P::has_registers", P::has_registers);
LOCKSTEP_HOOK(byzantine, "P::Byzantine", typename P::Byzantine);
template <class P, class T>
concept repair_of = requires(Arguments<P>& a, T& value) {
  P::Byzantine::repair(value, a.keys);
};
LOCKSTEP_HOOK_IF(repair, "P::Byzantine::repair(message, keys)",
                 repair_of<P, typename Alphabet<P>::Message> ||
                     repair_of<P, typename Alphabet<P>::Reply>);
LOCKSTEP_HOOK(proposal, "P::proposal(number)", a.protocol.proposal(a.index));
LOCKSTEP_HOOK(checker, "P::checker(watch)", a.protocol.checker(a.watch));
LOCKSTEP_HOOK(spell_out, "P::spell_out(effect, encoded)",
              a.protocol.spell_out(a.effect, a.encoded));
// A client's Message is then {attempt, payload}. A reply carries the attempt that it answers, and
// arrives intact and with its true sender, or not at all.
LOCKSTEP_HOOK(client_connections, "P::tolerates_duplicate_requests()",
              a.protocol.tolerates_duplicate_requests());
LOCKSTEP_HOOK(second_connection, "P::uses_second_connection(message)",
              a.protocol.uses_second_connection(std::as_const(a.message)));
LOCKSTEP_HOOK(turn_into, "P::turn_into(message, name)",
              a.protocol.turn_into(a.message, std::string_view()));
LOCKSTEP_HOOK(protocol_warnings, "P::protocol_warnings()", a.protocol.protocol_warnings());

LOCKSTEP_HOOK(released, "Machine::released()", a.machine.released());
LOCKSTEP_HOOK(obsolete, "Machine::obsolete()", a.machine.obsolete());

LOCKSTEP_HOOK(sent, "Watch::sent(message, from)", a.watch.sent(a.number, a.index));
LOCKSTEP_HOOK(delivered, "Watch::delivered(message, to)", a.watch.delivered(a.number, a.index));
LOCKSTEP_HOOK(transmits, "Watch::transmits(from, to, message, fate)",
              a.watch.transmits(a.index, a.index, a.number, a.fate));
LOCKSTEP_HOOK(admits, "a Watch::admits(from, to, message, event) that returns bool",
              !a.watch.admits(a.index, a.index, a.number, a.event));
LOCKSTEP_HOOK(clock_tells, "Watch::clock_tells(now)", a.watch.clock_tells(a.now));
LOCKSTEP_HOOK(disturbed, "Watch::disturbed()", a.watch.disturbed());
LOCKSTEP_HOOK(wire_size, "Watch::wire_size(message, encoded)",
              a.watch.wire_size(a.message, a.number));
LOCKSTEP_HOOK(local_delivery, "Watch::local_delivery()", a.watch.local_delivery());
LOCKSTEP_HOOK(idle_checks, "Watch::idle_checks()", a.watch.idle_checks());
LOCKSTEP_HOOK(corrupted, "Watch::corrupted(node)", a.watch.corrupted(NodeId()));
LOCKSTEP_HOOK(refounded, "Watch::refounded(node, records)", a.watch.refounded(NodeId(), a.records));
LOCKSTEP_HOOK(stopped, "Watch::stopped(now, node, machine)",
              a.watch.stopped(a.now, a.node, a.machine));
LOCKSTEP_HOOK(ends_run, "Watch::ends_run(pending)", a.watch.ends_run(std::size_t()));
LOCKSTEP_HOOK(take_news, "Watch::take_news()", a.watch.take_news());
LOCKSTEP_HOOK(elected, "Watch::elected()", a.watch.elected());
LOCKSTEP_HOOK(note_quiet, "Watch::note_quiet(now)", a.watch.note_quiet(a.now));
LOCKSTEP_HOOK(client_stepped, "Watch::client_stepped(now, client, effects)",
              a.watch.client_stepped(a.now, NodeId(), a.client_effects));
LOCKSTEP_HOOK(judge_clients, "one Watch::judge_clients(now, calm_since, history, options, outcome)",
              &P::Watch::judge_clients);
// An inherited history() would lack what the derived checker remembers.
template <class Watch>
using OwnRules = CheckedRules (Watch::*)() const;
LOCKSTEP_HOOK(
    checked_rules, "a Watch::checked_rules() const that is not inherited",
    requires std::same_as<decltype(&P::Watch::checked_rules), OwnRules<typename P::Watch>>);

// Corrects the run's list of checks: marks the rules that the checker left out, and removes those
// that do not apply to the scenario. P::hooks lists neither this hook nor the next, because
// protocols inherit them from the checkers of the built-in protocols.
template <class P>
concept list_checks = requires {
  &P::Watch::list_checks;
};
// Adds signs for the premises in the format's table of rules (premise_signs.hpp).
template <class P>
concept add_signs = requires {
  &P::Watch::add_signs;
};

// How many of a node's last records an intact majority of the other nodes has as well. `others` is
// indexed by node, and has no records for the node itself and for altered disks. It is not listed.
template <class P>
concept replicated_tail = requires(const std::vector<typename Alphabet<P>::Record>& own,
                                   const std::vector<std::decay_t<decltype(own)>>& others) {
  { P::replicated_tail(own, others) } -> std::same_as<std::size_t>;
};

// When the cluster serves (serving.hpp). The simulator asks again after a fault, a start or a
// change of leader, and whenever Watch::service_changes() returns another number. Without this
// hook, the answer is that of service_without_quorum(). It is not listed either.
template <class P>
concept service = requires(typename P::Watch& watch, const Cluster<typename P::Machine>& cluster) {
  { watch.service(cluster) } -> std::same_as<ServiceState>;
  { watch.service_changes() } -> std::same_as<std::uint64_t>;
};
// Corrects the figures for what is still open at the end of the run. It is not listed either.
template <class P>
concept complete_figures = requires(typename P::Watch& watch, const ServiceTimeline& timeline,
                                    Outcome& outcome) {
  watch.complete_figures(Instant(), timeline, outcome);
};

// Describes a node for the protocol's picture (trace/facts.hpp). It is not listed either.
template <class P>
concept picture_facts = requires {
  &P::picture_facts;
};

LOCKSTEP_OVERRIDE(started, template started<int>);
LOCKSTEP_OVERRIDE(crashed, template crashed<int>);
LOCKSTEP_OVERRIDE(judge_quiet, template judge_quiet<int>);
LOCKSTEP_OVERRIDE(finished, template finished<int>);
LOCKSTEP_OVERRIDE(take_change, take_change);
LOCKSTEP_OVERRIDE(leader_since, leader_since);
LOCKSTEP_OVERRIDE(violations, violations);
LOCKSTEP_OVERRIDE(add_witnesses, add_witnesses);
LOCKSTEP_OVERRIDE(add_figures, add_figures);

#undef LOCKSTEP_OVERRIDE
#undef LOCKSTEP_HOOK
#undef LOCKSTEP_HOOK_IF

}  // namespace provides

// Fails to compile unless P::hooks lists exactly the hooks that P has.
template <class P>
constexpr bool hooks_match() {
  []<int... index>(std::integer_sequence<int, index...>) {
    (provides::check<P>(std::integral_constant<Hook, static_cast<Hook>(index)>()), ...);
  }
  (std::make_integer_sequence<int, static_cast<int>(Hook::count)>());
  static_assert(!P::hooks.contains(Hook::judge_quiet) || P::Watch::judges_quiet,
                "Watch::judge_quiet needs `static constexpr bool judges_quiet = true`");
  return true;
}

// The default for P::DiskContents: messages take nothing from the sender's disk.
struct NoDiskContents {
  void started(std::uint32_t, const auto&) {}
  void persists(std::uint32_t, const auto&) {}
  void durable(std::uint32_t, RecordSeq) {}
  void fill(std::uint32_t, auto&) const {}
};
template <class P>
struct DiskContentsOf {
  using type = NoDiskContents;
};
template <class P>
requires requires { typename P::DiskContents; }
struct DiskContentsOf<P> {
  using type = typename P::DiskContents;
};

}  // namespace lockstep::sim
