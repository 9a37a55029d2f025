#include "sim/world/served.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/scenario/scenario.hpp"
#include "sim/world/overdue.hpp"

namespace lockstep::sim {
namespace {

double share_of(double part, double whole) { return whole > 0 ? part / whole : std::nan(""); }

}  // namespace

Served served_share(const std::vector<HistoryOperation>& history, Instant ended,
                    const OverdueOperations& overdue, std::optional<Instant> down_since) {
  double count = 0, count_ok = 0, time = 0, time_ok = 0;
  std::map<NodeId, Instant> until;  // by client: its next request, seen from the end
  for (auto operation = history.rbegin(); operation != history.rend(); ++operation) {
    const auto place = until.try_emplace(operation->client, ended).first;
    const Instant next = std::exchange(place->second, operation->invoked);
    if (is_pending(*operation) && !overdue.contains(*operation)) continue;
    count += 1;
    time += (next - operation->invoked).seconds();
    if (operation->outcome != HistoryOperation::Outcome::ok) continue;
    const bool precedes_outage = down_since && operation->returned <= *down_since;
    count_ok += 1;
    time_ok +=
        ((precedes_outage ? std::min(next, *down_since) : next) - operation->invoked).seconds();
  }
  return {share_of(count_ok, count), share_of(time_ok, time)};
}

Served served_share(const std::vector<HistoryOperation>& history, Instant ended) {
  return served_share(history, ended, {history, ended, Workload().attempt_timeout}, std::nullopt);
}

}  // namespace lockstep::sim
