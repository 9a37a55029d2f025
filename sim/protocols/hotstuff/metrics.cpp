#include "sim/protocols/hotstuff/metrics.hpp"

#include <algorithm>
#include <limits>

namespace lockstep::hotstuff {
namespace {

constexpr double unmeasured = std::numeric_limits<double>::quiet_NaN();

void for_each_commit(const Cluster<Replica>& cluster, const auto& visit) {
  for (const auto& notice : cluster.notices) {
    const auto* decided = std::get_if<Decided>(&notice.value);
    if (decided != nullptr && !cluster.faulty.contains(notice.node)) visit(notice.at, *decided);
  }
}

double commits(const Cluster<Replica>& cluster) {
  Height highest = 0;
  for_each_commit(cluster,
                  [&](Instant, const Decided& block) { highest = std::max(highest, block.slot); });
  return static_cast<double>(highest);
}

double commit_latency(const Cluster<Replica>& cluster) {
  std::map<Hash, Instant> proposed;
  for (const auto& notice : cluster.notices) {
    if (const auto* block = std::get_if<Proposed>(&notice.value))
      proposed.emplace(block->value, notice.at);
  }
  std::vector<Duration> latencies;
  for_each_commit(cluster, [&](Instant at, const Decided& block) {
    if (const auto found = proposed.find(block.value); found != proposed.end())
      latencies.push_back(at - found->second);
  });
  std::sort(latencies.begin(), latencies.end());
  return latencies.empty() ? unmeasured : latencies[latencies.size() / 2].milliseconds();
}

double longest_gap(const Cluster<Replica>& cluster) {
  Height highest = 0;
  Instant latest;
  Duration longest;
  for_each_commit(cluster, [&](Instant at, const Decided& block) {
    if (block.slot <= highest) return;
    highest = block.slot;
    longest = std::max(longest, at - std::exchange(latest, at));
  });
  return std::max(longest, cluster.now - latest).milliseconds();
}

double messages_per_commit(const Cluster<Replica>& cluster) {
  const double blocks = commits(cluster);
  return blocks == 0 ? unmeasured : static_cast<double>(cluster.messages_sent) / blocks;
}

double commands_committed(const Cluster<Replica>& cluster) {
  const auto committed = [&](const Observed<Reply>& reply) {
    return std::holds_alternative<Committed>(reply.value) && !cluster.faulty.contains(reply.node);
  };
  return static_cast<double>(
      std::count_if(cluster.replies.begin(), cluster.replies.end(), committed));
}

}  // namespace

void add_metrics(Protocol<Replica>& protocol) {
  protocol.metric("commits", "height of the highest committed block", commits);
  protocol.metric("commit_latency_ms", "median time from a proposal to its commit at a replica",
                  commit_latency);
  protocol.metric("longest_commit_gap_ms", "longest time without a newly committed block",
                  longest_gap);
  protocol.metric("messages_per_commit", "messages sent for each committed block",
                  messages_per_commit);
  protocol.metric("commands_committed", "submitted commands that were reported as committed",
                  commands_committed);
}

}  // namespace lockstep::hotstuff
