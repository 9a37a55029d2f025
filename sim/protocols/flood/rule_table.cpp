// The rules of file search and downloads.
#include "sim/protocols/flood/format.hpp"

namespace lockstep::sim {

RuleTable flood_rule_table() {
  using enum RuleKind;
  const RulePremise forwarded{"forwarded query", {"query_forwarded"}};
  const RulePremise flooded{"query flooded to all neighbours", {"complete_flood"}};
  const RulePremise hit{"hit", {"hit_sent"}};
  const RulePremise chunk{"fetched chunk", {"chunk_bytes_kept"}};
  const RulePremise fetch{"fetch request",
                          {"fetch_requested"},
                          false,
                          "keep the peer running and logged in, with space on its disk"};
  return {{"passed on twice", safety,
           "A peer forwards a query at most once to each neighbour, and a random walk to only one "
           "neighbour.",
           forwarded},
          {"echoed", safety,
           "A peer never floods a query back to the neighbour from which it came.", forwarded},
          {"ttl not counted down", safety,
           "Each hop lowers a query's TTL and raises its hop count, within the configured limits.",
           forwarded},
          {"reach", safety,
           "On an undisturbed network, a flooded query reaches exactly the peers within its TTL.",
           flooded},
          {"flood miscounted", safety,
           "On an undisturbed network, a flood takes exactly as many messages as a breadth-first "
           "search predicts.",
           flooded},
          {"hit without file", safety, "A peer answers a query only with files that it has.", hit},
          {"hit off the way", safety,
           "A hit travels back along the path of its query, or directly to the searching peer if "
           "the query asks for that.",
           hit},
          {"hit lost",
           liveness,
           "On an undisturbed network, every hit reaches the searching peer.",
           {"hit for a flooded query", {"flood_hit"}}},
          {"stormed through",
           safety,
           "A peer forwards a malicious neighbour's queries no faster than the rate limit allows.",
           {"forwarded query of a malicious peer", {"rogue_query_forwarded"}}},
          {"file differs",
           safety,
           "Every chunk that a peer writes, and every file that it finishes, equals the original.",
           {"fetched chunk or file", {"chunk_bytes_kept", "files_finished", "files_fetched"}}},
          {"kept before durable", safety,
           "A peer sends or reports only chunks that are durable on its own disk.", chunk},
          {"kept twice", safety, "A peer writes each chunk of a fetch only once.", chunk},
          {"index differs from disk",
           safety,
           "A peer offers exactly the files that are recorded on its disk.",
           {"file on a disk", {"file_stored"}}},
          {"search unanswered",
           liveness,
           "On an undisturbed network, every search gets a reply in time, with or without hits.",
           {"search request",
            {"search_requested", "searches"},
            false,
            "give the order a time before the end, at which its peer runs and is logged in"}},
          {"fetch failed", liveness,
           "On an undisturbed network, every fetch gets a reply in time, even if the file is out "
           "of reach.",
           fetch},
          general_rule("recovery"),
          general_rule("internal check"),
          {"bytes wasted",
           safety,
           "A peer requests no chunk while its disk is full, and discards no more of the requested "
           "chunks than it writes, plus a window for each source and fault.",
           {"requested chunk that arrived", {"chunk_bytes_kept", "chunk_bytes_wasted"}}},
          {"fetch stalled", liveness,
           "After the last fault, a fetch keeps writing chunks while a neighbour offers the file.",
           fetch}};
}

}  // namespace lockstep::sim
