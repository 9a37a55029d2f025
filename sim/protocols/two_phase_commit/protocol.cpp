// Declares two-phase commit to the simulator, as the author of an outside protocol would.
#include "sim/world/protocol.hpp"

#include "core/two_phase_commit/two_phase_commit.hpp"
#include "sim/hosted/author/lockstep.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::two_phase_commit {
inline namespace built_in {
namespace {

struct Atomicity {
  bool committed = false, aborted = false;  // by any node, at any time
  LOCKSTEP_FIELDS(Atomicity, committed, aborted);

  std::string observe(NodeId node, const Member& member, const Event<Member::Alphabet>&,
                      const Effects<Member::Alphabet>&) {
    committed = committed || member.role == Role::committed;
    aborted = aborted || member.role == Role::aborted;
    return committed && aborted ? concat(node, " ", member.role, " after the opposite decision")
                                : "";
  }
};

sim::RuleTable rule_table() {
  using enum sim::RuleKind;
  return {{"atomicity",
           safety,
           "No node commits if any node aborts.",
           {"delivered message",
            {"messages_delivered"},
            true,
            "keep the coordinator and a participant running and connected"}}};
}

Protocol<Member> declare() {
  Protocol<Member> protocol("two_phase_commit");
  protocol.optional_members<author::Has::config, author::Has::role>();
  protocol.monitor("atomicity", Atomicity{});
  // All usual faults but "restart", because nothing is written to disk.
  protocol.fuzzing().faults = {"lose",    "delay",     "reorder",  "duplicate", "partition",
                               "crash",   "cut",       "isolate",  "swizzle",   "clog",
                               "corrupt", "slow_link", "throttle", "pause",     "clock"};
  protocol.fuzzing().timescale = milliseconds(20);
  return protocol;
}

void describe_config(sim::Reader& config, std::uint32_t) {
  namespace key = sim::key;
  const Member::Config usual;
  key::describe(config, "work", key::duration, usual.work,
                "Time after which a participant prepares.");
  key::describe(config, "timeout", key::duration, usual.timeout,
                "Time after which an undecided node aborts.");
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::two_phase_commit

namespace lockstep::sim {
inline namespace built_in {

Protocol two_phase_commit_protocol() {
  Protocol protocol = author::protocol_of(two_phase_commit::declare().definition());
  add_rules(protocol.format, two_phase_commit::rule_table());
  protocol.format.read_config = two_phase_commit::describe_config;
  return protocol;
}

}  // namespace built_in
}  // namespace lockstep::sim
