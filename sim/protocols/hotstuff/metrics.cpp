#include "sim/protocols/hotstuff/metrics.hpp"

#include <algorithm>
#include <limits>

#include "sim/protocols/hotstuff/invariants.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

constexpr double unmeasured = std::numeric_limits<double>::quiet_NaN();

// Visits the commits of the latest step, if an honest replica took it.
void for_each_commit(const Replicas& cluster, const auto& visit) {
  if (cluster.notices.empty() || cluster.faulty.contains(cluster.node)) return;
  for (const auto& effect : cluster.effects) {
    if (const auto* decided = notice_in<Decided>(effect)) visit(*decided);
  }
}

struct Commits {
  Height highest = 0;

  void observe(const Replicas& cluster) {
    for_each_commit(cluster,
                    [&](const Decided& block) { highest = std::max(highest, block.slot); });
  }
  [[nodiscard]] double value(const Replicas&) const { return static_cast<double>(highest); }
};

class CommitLatency {
 public:
  void observe(const Replicas& cluster) {
    for (const auto& effect : cluster.effects) {
      if (const auto* block = notice_in<Proposed>(effect))
        proposed_.try_emplace({block->slot, block->value}, cluster.now);
    }
    while (proposed_.size() > most_entries) proposed_.erase(proposed_.begin());
    for_each_commit(cluster, [&](const Decided& block) {
      if (const auto found = proposed_.find({block.slot, block.value}); found != proposed_.end())
        add(cluster.now - found->second);
    });
  }
  [[nodiscard]] double value(const Replicas&) const {
    std::uint64_t seen = 0;
    for (const auto& [latency, count] : histogram_) {
      seen += count;
      if (seen > samples_ / 2) return latency.milliseconds();
    }
    return unmeasured;
  }

 private:
  static constexpr std::size_t most_entries = 8192;

  // A full histogram keeps four significant digits of each further sample.
  void add(Duration latency) {
    std::int64_t unit = 1;
    while (histogram_.size() >= most_entries && latency.ns() / unit >= 10'000) unit *= 10;
    ++histogram_[latency / unit * unit];
    ++samples_;
  }

  std::map<std::pair<Height, Hash>, Instant> proposed_;
  std::map<Duration, std::uint64_t> histogram_;
  std::uint64_t samples_ = 0;
};

struct LongestGap {
  Height highest = 0;
  Instant latest;
  Duration longest;

  void observe(const Replicas& cluster) {
    for_each_commit(cluster, [&](const Decided& block) {
      if (block.slot <= highest) return;
      highest = block.slot;
      longest = std::max(longest, cluster.now - std::exchange(latest, cluster.now));
    });
  }
  [[nodiscard]] double value(const Replicas& cluster) const {
    return std::max(longest, cluster.now - latest).milliseconds();
  }
  [[nodiscard]] bool is_lower_bound(const Replicas& cluster) const {
    return cluster.now - latest > longest;
  }
};

struct MessagesPerCommit {
  Commits commits;

  void observe(const Replicas& cluster) { commits.observe(cluster); }
  [[nodiscard]] double value(const Replicas& cluster) const {
    const double blocks = commits.value(cluster);
    return blocks == 0 ? unmeasured : static_cast<double>(cluster.messages_sent) / blocks;
  }
};

struct CommandsCommitted {
  std::uint64_t count = 0;

  void observe(const Replicas& cluster) {
    for (const auto& effect : cluster.effects) {
      const auto* answer = std::get_if<Answer<Reply>>(&effect);
      count += answer != nullptr && std::holds_alternative<Committed>(answer->reply) &&
               !cluster.faulty.contains(cluster.node);
    }
  }
  [[nodiscard]] double value(const Replicas&) const { return static_cast<double>(count); }
};

class RequestsPerBatch {
 public:
  void observe(const Replicas& cluster) {
    for (const auto& effect : cluster.effects) {
      const auto* proposed = notice_in<Proposed>(effect);
      if (proposed == nullptr || cluster.faulty.contains(cluster.node)) continue;
      const Block* const block =
          cluster.running.at(cluster.node)->blocks().find({0, 0, proposed->slot, proposed->value});
      if (block == nullptr) continue;
      const auto count =
          std::count_if(block->commands.begin(), block->commands.end(), is_client_command);
      requests_ += static_cast<std::uint64_t>(count);
      batches_ += count > 0;
    }
  }
  [[nodiscard]] double value(const Replicas&) const {
    return batches_ == 0 ? unmeasured
                         : static_cast<double>(requests_) / static_cast<double>(batches_);
  }

 private:
  std::uint64_t requests_ = 0, batches_ = 0;
};

class LateRounds {
 public:
  void observe(const Replicas& cluster) {
    for_each_commit(cluster, [&](const Decided&) { count_ = 0; });
    const auto* in = std::get_if<Received<Message>>(&cluster.event);
    if (in == nullptr || cluster.faulty.contains(cluster.node)) return;
    const Replica& replica = *cluster.running.at(cluster.node);
    Round& voted = voted_[cluster.node];
    if (replica.vote()) voted = replica.vote()->block.round;
    if (cluster.faulty.contains(in->from) || !is_proposal(in->message)) return;
    const Round round = message_round(in->message);
    if (round <= std::max(voted, latest_) || round > replica.safety().last_voted) return;
    latest_ = round;
    ++count_;
  }
  [[nodiscard]] double value(const Replicas&) const { return static_cast<double>(count_); }

 private:
  static bool is_proposal(const Message& message) {
    return std::holds_alternative<Proposal>(message) ||
           std::holds_alternative<CompactProposal>(message);
  }

  std::map<NodeId, Round> voted_;
  Round latest_ = 0;
  std::uint64_t count_ = 0;
};

}  // namespace

void add_metrics(Protocol<Replica>& protocol) {
  protocol.running_metric("commits", "height of the highest committed block", Commits());
  protocol.running_metric("commit_latency_ms",
                          "median time from a proposal to its commit at a replica",
                          CommitLatency());
  protocol.running_metric("longest_commit_gap_ms", "longest time without a newly committed block",
                          LongestGap());
  protocol.running_metric("messages_per_commit", "messages sent for each committed block",
                          MessagesPerCommit());
  protocol.running_metric("commands_committed",
                          "submitted commands that were reported as committed",
                          CommandsCommitted());
  protocol.running_metric("requests_per_batch",
                          "mean number of clients' requests in a proposed block that has any",
                          RequestsPerBatch());
  protocol.running_metric("late_rounds",
                          "rounds since the last commit whose proposal arrived after a timeout",
                          LateRounds());
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
