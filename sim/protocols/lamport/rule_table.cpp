// The rules of the message log.
#include "sim/protocols/lamport/format.hpp"

namespace lockstep::sim {

RuleTable lamport_rule_table() {
  using enum RuleKind;
  const RulePremise message{"delivered message",
                            {"messages_delivered"},
                            true,
                            "keep two nodes running and connected, or add a workload"};
  const RulePremise stamped{"post with a timestamp",
                            {"post", "messages_stamped", "messages_in_longest_log"}};
  const RulePremise acknowledged{"acknowledged post", {"post", "post_acknowledged"}};
  const RulePremise shown{"post in a log", {"post", "messages_in_longest_log"}};
  return {
      {"clock goes back", safety,
       "The times in a node's messages and timestamps strictly increase, also across restarts.",
       message},
      {"clock behind what it heard", safety,
       "After a node has received a message, its clock is later than the message's time.", message},
      {"happened-before", safety, "A post that happened before another has the smaller timestamp.",
       stamped},
      {"stamp used twice", safety, "No two posts have the same timestamp.", stamped},
      {"said before durable", safety,
       "A node sends or reports only entries that are durable on its own disk.", stamped},
      {"acknowledged too early", safety,
       "A post is acknowledged only when it is durable on a majority, or on all voters in "
       "multicast mode.",
       acknowledged},
      {"order differs",
       safety,
       "In multicast mode, all nodes deliver the posts in the same order, which is that of the "
       "timestamps.",
       {"delivery in multicast mode", {"multicast_delivered"}}},
      {"message lost", safety,
       "No acknowledged post is missing from a log after recovery, and a log shrinks only through "
       "retention.",
       shown, RuleTiming::steps, /*uses_deadline=*/true},
      {"message twice", safety, "No post appears twice in a log.", shown, RuleTiming::quiet},
      {"logs differ", liveness,
       "After recovery, connected nodes have the same posts with the same timestamps.", shown,
       RuleTiming::quiet},
      {"bytes sent", safety,
       "In one step, a node sends a peer at most max_bytes_in_flight and one entry, and in total "
       "about three times the bytes of the distinct posts.",
       stamped},
      {"real-time order", safety,
       "A post never sorts before one that was acknowledged before it was posted.", acknowledged},
      {"reader skips", safety,
       "A page never passes over a post that any client sees, earlier or later, unless the reader "
       "is told.",
       shown},
      {"stamp changes", safety,
       "Clients never see one post under two timestamps, which could make a reader get it twice.",
       shown},
      {"dropped too early",
       safety,
       "A node never drops a post while it keeps one that was in the log before that post was "
       "made.",
       {"post dropped by retention", {"messages_dropped"}}},
      general_rule("recovery"),
      general_rule("internal check")};
}

}  // namespace lockstep::sim
