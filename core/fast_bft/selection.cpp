#include "core/fast_bft/selection.hpp"

#include <algorithm>

namespace lockstep::fast_bft {
inline namespace built_in {
namespace {

// The highest ballot that may have been decided on the slow path.
Ballot slow_candidate(const std::vector<Status>& statuses) {
  Ballot highest;
  for (const Status& status : statuses) {
    if (status.certificate.ballot.view > highest.view) highest = status.certificate.ballot;
  }
  return highest;
}

// The highest ballot that may have been decided on the fast path: all but f of the statuses report
// a vote for its value, in its view or later.
Ballot fast_candidate(const std::vector<Status>& statuses, std::uint32_t f) {
  Ballot highest;
  for (const Status& status : statuses) {
    const Ballot& vote = status.last_vote;
    const auto against = std::count_if(statuses.begin(), statuses.end(), [&](const Status& other) {
      return other.last_vote.value != vote.value || other.last_vote.view < vote.view;
    });
    if (against <= f && vote.view > highest.view) highest = vote;
  }
  return highest;
}

}  // namespace

std::optional<Value> select_value(Selection rule, const std::vector<Status>& statuses,
                                  std::uint32_t f, Value preferred) {
  const Ballot slow = slow_candidate(statuses), fast = fast_candidate(statuses, f);
  if (slow.view == 0) return fast.view == 0 ? preferred : fast.value;
  if (fast.view == 0 || fast.value == slow.value) return slow.value;
  if (rule == Selection::zyzzyva) return slow.value;  // however old the certificate is
  if (rule == Selection::fab) return std::nullopt;    // each candidate rules the other out
  return slow.view >= fast.view ? slow.value : fast.value;
}

}  // namespace built_in
}  // namespace lockstep::fast_bft
