#include "core/lamport/view.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::lamport {
namespace {

constexpr std::uint64_t terms_in_a_round = std::uint64_t{1} << (node_bits + mark_bits);

// The first range that ends at this entry or later.
auto range_from(const std::vector<EntryRange>& ranges, NodeId stream, Number number) {
  return std::partition_point(ranges.begin(), ranges.end(), [&](const EntryRange& range) {
    return std::pair(range.stream, range.last) < std::pair(stream, number);
  });
}

}  // namespace

NodeId stream_of(LeaderTerm term) {
  return NodeId(static_cast<std::uint32_t>(term.value() % terms_in_a_round));
}

LeaderTerm term_after(LeaderTerm term, NodeId stream) {
  return LeaderTerm((term.value() / terms_in_a_round + 1) * terms_in_a_round + stream.value());
}

Number View::next_after(NodeId stream, Number number) const {
  const Number next = number.next();
  const auto range = range_from(excluded, stream, next);
  const bool is_inside = range != excluded.end() && range->stream == stream && range->first <= next;
  return is_inside ? range->last.next() : next;
}

// Ranges that touch become one, which next_after() relies on.
void View::exclude(EntryRange range) {
  if (range.last < range.first) return;
  auto next = range_from(excluded, range.stream, range.first.previous());
  while (next != excluded.end() && next->stream == range.stream &&
         next->first <= range.last.next()) {
    range.first = std::min(range.first, next->first);
    range.last = std::max(range.last, next->last);
    next = excluded.erase(next);
  }
  excluded.insert(next, range);
}

void View::limit_to(const Counts& held) {
  for (auto& [stream, number] : upto) number = std::min(number, count_of(held, stream));
  for (const EntryRange& range : std::exchange(excluded, {}))
    exclude({range.stream, range.first, std::min(range.last, count_of(held, range.stream))});
}

bool includes(const Counts& these, const Counts& those, std::uint64_t but_for) {
  return std::all_of(those.begin(), those.end(), [&](const auto& one) {
    return count_of(these, one.first).value() + but_for >= one.second.value();
  });
}

}  // namespace lockstep::lamport
