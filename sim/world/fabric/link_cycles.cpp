// LinkQueues: skips the repetitions of a cycle of turns.
//
// Long messages that nothing disturbs soon take their turns in a fixed pattern. Brent's algorithm
// finds its period. The results are those of taking every turn, to the nanosecond.
#include <algorithm>
#include <span>

#include "sim/world/fabric/link_queues.hpp"

namespace lockstep::sim {
namespace {

// Otherwise the next period would round its times differently.
bool takes_whole_nanoseconds(std::uint64_t bytes, std::uint64_t bandwidth) {
  __extension__ using Wide = unsigned __int128;
  return bandwidth == 0 || Wide{bytes} * 8'000'000'000 % bandwidth == 0;
}

}  // namespace

void LinkQueues::look_for_cycle(std::uint64_t round) {
  const Instant now = turns_.front().at;
  if (round > 0 && repeats_mark(now)) {
    skip_cycles(now);
  } else if ((round & (round + 1)) == 0) {
    set_mark(now);
  }
}

void LinkQueues::set_mark(Instant now) {
  mark_.at = now;
  mark_.flows.clear();
  for (Link* link : mark_.links) link->is_marked = false;
  mark_.links.clear();
  for (const Turn& turn : turns_) {
    const Flow& flow = flows_[turn.flow];
    if (flow.first == none) return mark_.flows.clear();
    mark_.flows.push_back({turn.flow, flow.next_turn, flow.drained, queued_[flow.first].sent});
    for (Link* link : links_of_first(flow)) {
      if (link->is_marked) continue;
      link->is_marked = true;
      link->schedule.remember(now);
      mark_.links.push_back(link);
    }
  }
}

bool LinkQueues::repeats_mark(Instant now) {
  const Duration period = now - mark_.at;
  if (mark_.flows.empty() || period == Duration()) return false;
  for (const MarkedFlow& was : mark_.flows) {
    const Flow& flow = flows_[was.number];
    if (flow.next_turn != was.next_turn + period || flow.drained != was.drained + period)
      return false;
    for (const Link* link : links_of_first(flow)) {
      if (!takes_whole_nanoseconds(queued_[flow.first].sent - was.sent, link->bandwidth()))
        return false;
    }
  }
  return std::ranges::all_of(mark_.links,
                             [now](Link* link) { return link->schedule.repeats(now); });
}

// Stops before the next event, before the end of any message, and at the edges of the window.
void LinkQueues::skip_cycles(Instant now) {
  Instant until = horizon();
  for (const Instant edge : {window_.from, window_.to}) {
    if (edge > now) until = std::min(until, edge);
  }
  const Duration period = now - mark_.at;
  auto cycles = static_cast<std::uint64_t>(((until - now).ns() - 1) / period.ns());
  for (const MarkedFlow& was : mark_.flows) {
    const Queued& message = queued_[flows_[was.number].first];
    cycles = std::min(cycles, (message.bytes - message.sent - 1) / (message.sent - was.sent));
  }
  if (cycles == 0) return mark_.flows.clear();
  const Duration skipped = period * static_cast<std::int64_t>(cycles);
  for (const MarkedFlow& was : mark_.flows) {
    Flow& flow = flows_[was.number];
    const std::uint64_t bytes = (queued_[flow.first].sent - was.sent) * cycles;
    queued_[flow.first].sent += bytes;
    flow.next_turn = flow.next_turn + skipped;
    flow.drained = flow.drained + skipped;
    for (Link* link : links_of_first(flow))
      link->schedule.meter.work(now, now + transmission_time(bytes, link->bandwidth()));
  }
  for (Link* link : mark_.links) link->schedule.postpone(skipped);
  for (Turn& turn : turns_) turn.at = turn.at + skipped;
  mark_.flows.clear();
}

}  // namespace lockstep::sim
