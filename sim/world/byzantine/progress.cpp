#include "sim/world/byzantine/progress.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/faults/connected.hpp"

namespace lockstep::byzantine {

ProgressCheck::ProgressCheck(const Host& host, const RoundFaults& rounds,
                             const Decisions& decisions, const std::set<NodeId>& faulty)
    : host_(host),
      world_(host.faults.world()),
      calm_(host.scenario.byzantine->calm),
      kind_(host.scenario.format->byzantine->progress),
      rounds_(rounds),
      decisions_(decisions),
      faulty_(faulty) {
  await_deadline();
}

void ProgressCheck::decided(NodeId node) {
  if (concluded_ || kind_ != Progress::continuous || !rounds_.is_past_schedule(node)) return;
  if (decisions_.latest(node) != world_.now() || !host_.faults.none_ahead()) return;
  decided_past_schedule_[node] = world_.now();
  for (const NodeId other : running_honest_nodes(host_, faulty_)) {
    const auto found = decided_past_schedule_.find(other);
    if (found == decided_past_schedule_.end() || found->second < host_.recovery.calm_since) return;
  }
  conclude({});
}

void ProgressCheck::finish(sim::Outcome& outcome) {
  if (concluded_) return;
  const std::string lack = missing();
  if (lack.empty() || world_.now() >= deadline()) return conclude(lack);
  outcome.verdict = sim::RunVerdict::undecided;
  const std::string cause = "the run ends before the deadline for progress, " + to_text(deadline());
  outcome.checks.skipped("progress", cause, "make the duration longer");
  outcome.reasons.push_back(cause + "; make the duration longer");
}

Instant ProgressCheck::calm_since() const {
  const sim::Recovery& recovery = host_.recovery;
  const auto& limits = host_.scenario.limits;
  return std::max({rounds_.healed_at(), limits ? limits->stable_from : Instant(),
                   kind_ == Progress::clients ? recovery.owed_since() : recovery.calm_since});
}

std::vector<NodeId> running_honest_nodes(const Host& host, const std::set<NodeId>& faulty) {
  sim::EndpointSet honest;
  for (std::uint32_t n = 0; n < host.scenario.nodes; ++n) {
    if (!faulty.contains(NodeId(n + 1))) honest.push_back(n);
  }
  std::vector<NodeId> nodes;
  for (const auto n : sim::largest_running_group(host.faults, honest)) nodes.emplace_back(n + 1);
  return nodes;
}

std::string ProgressCheck::missing() const {
  if (kind_ != Progress::clients)
    return decisions_.missing(running_honest_nodes(host_, faulty_), calm_since());
  const bool served = host_.recovery.recovered || !host_.recovery.waiting_since;
  return served ? "" : "no operation of a client has succeeded";
}

// Every fault moves the deadline.
void ProgressCheck::await_deadline() {
  if (concluded_) return;
  const Instant now = world_.now();
  if (now >= deadline() && host_.faults.none_ahead()) return conclude(missing());
  const Duration pause = std::max(*calm_.progress_within, milliseconds(1));
  world_.at(now < deadline() ? deadline() : now + pause, [this] { await_deadline(); });
}

void ProgressCheck::conclude(const std::string& lack) {
  concluded_ = true;
  if (calm_.stop) host_.end_run();
  if (lack.empty()) return;
  host_.report({"progress",
                lack + ", " + to_text(world_.now() - calm_since()) +
                    " after the last fault, request or listed round",
                nobody, world_.now()});
}

}  // namespace lockstep::byzantine
