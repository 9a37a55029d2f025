// What the Lamport log's checker remembers, for the exhaustive search. The structured bindings stop
// compiling when a class gains a member, so that none is forgotten here.
#include "sim/check/state_key.hpp"
#include "sim/protocols/lamport/watch.hpp"

namespace lockstep::sim {

void LamportRules::append_to(std::string& key) const {
  const auto& [mode, vector_clocks, nodes, rosters, lost, dropped, stamps, places, order, answered,
               quiet, broken, has_compared, unreported] = *this;
  append_key(key, rosters, lost, dropped, stamps, places, order, answered);
  for (const auto& [time, this_step, issued, writes, folder, durable, lost_tail, delivered,
                    length] : nodes) {
    append_key(key, time, this_step, issued, folder, durable, lost_tail, delivered, length,
               writes.size());
    for (const auto& [record, stream, number, stamp, vector_clock, first] : writes)
      append_key(key, record, stream, number, stamp, first);
  }
}

// The other members serve metrics, coverage conditions and rules that a search does not claim.
std::string LamportWatch::history() const { return state_key(rules_, asked_); }

// "happened-before" needs vector clocks beside the messages, which a search does not carry. The
// first two rules are Lamport's conditions, which imply it. The remaining rules need time to pass.
CheckedRules LamportWatch::checked_rules() const {
  CheckedRules rules{.inputs = CheckedRules::Inputs::step,
                     .always = {"clock goes back", "clock behind what it heard", "stamp used twice",
                                "said before durable", "acknowledged too early", "order differs"}};
  if (rules_.mode() == lamport::Mode::replicated) rules.partly = {"message lost"};
  return rules;
}

}  // namespace lockstep::sim
