#include "sim/protocols/pbft/watch.hpp"

#include <algorithm>
#include <cmath>

#include "core/pbft/validation.hpp"
#include "sim/world/byzantine/keys.hpp"
#include "sim/world/nodes.hpp"

namespace lockstep::sim {
inline namespace built_in {

PbftWatch::PbftWatch(const Scenario& scenario)
    : rules_(byzantine::committee_of(scenario, nobody)) {}

void PbftWatch::stepped(Instant now, NodeId node, const pbft::Replica& replica,
                        const Event<pbft::Alphabet>& event,
                        const Effects<pbft::Alphabet>& effects) {
  const bool honest = rules_.is_honest(node);
  rules_.begin_step(now, node);
  changed_ = changed_ || std::holds_alternative<Started<pbft::Record>>(event);
  for (const auto& effect : effects) {
    if (const auto* notify = std::get_if<Notify<pbft::Notice>>(&effect)) {
      changed_ = true;
      if (honest) noticed(now, replica, notify->notice);
    } else if (const auto* send = std::get_if<Send<pbft::Message>>(&effect)) {
      const pbft::Message& message = send->message;
      if (honest) rules_.sent(message);
      changed_ = changed_ || std::holds_alternative<pbft::ViewChange>(message);
      ordering_messages_ += std::holds_alternative<pbft::PrePrepare>(message) ||
                            std::holds_alternative<pbft::Prepare>(message) ||
                            std::holds_alternative<pbft::Commit>(message);
      const auto* const new_view = std::get_if<pbft::NewView>(&message);
      if (new_view && !new_view->pre_prepares.empty()) witnesses_.insert("request_reproposed");
    }
  }
}

void PbftWatch::noticed(Instant now, const pbft::Replica& replica, const pbft::Notice& notice) {
  if (const auto* decision = std::get_if<pbft::Decided>(&notice)) {
    rules_.decided(*decision);
    if (decision->value && decision->slot > executed_) {
      const auto* const batch = std::get_if<pbft::Batch>(&decision->value->operation);
      if (batch != nullptr) witnesses_.insert("batch_executed");
      requests_ += batch == nullptr ? 1 : batch->requests.size();
      ++batches_;
    }
    executed_ = std::max(executed_, decision->slot);
    if (!decision->value) witnesses_.insert("null_request");
  } else if (const auto* entered = std::get_if<pbft::EnteredView>(&notice)) {
    rules_.entered(replica.last_new_view());
    witnesses_.insert("view_changed");
    if (entered->view > view_) std::tie(view_, view_entered_) = std::tie(entered->view, now);
  } else if (const auto* stable = std::get_if<pbft::CheckpointStable>(&notice)) {
    witnesses_.insert(stable->transferred ? "state_transferred" : "checkpoint_stable");
    if (stable->transferred)
      rules_.has_state(replica.executed(), pbft::digest_of(replica.service().snapshot()));
  } else {
    witnesses_.insert("message_rejected");
  }
}

bool PbftWatch::settled(const Cluster<pbft::Replica>& cluster) const {
  for (const EndpointSet& group : cluster.groups) {
    std::set<pbft::Sequence> executed;
    for (const auto n : group) {
      if (rules_.is_honest(NodeId(n + 1))) executed.insert(cluster.machines[n]->executed());
    }
    if (executed.size() > 1) return false;
  }
  return true;
}

ServiceState PbftWatch::service(const Cluster<pbft::Replica>& cluster) const {
  ServiceState state{.serves = largest_group_size(cluster.groups) >= rules_.quorum()};
  for (std::uint32_t n = 0; n < cluster.machines.size() && !state.has_leader; ++n) {
    const pbft::Replica* const replica = cluster.machines[n];
    state.has_leader = replica != nullptr && replica->is_primary() && !replica->changing_view() &&
                       replica->view() >= view_ &&
                       reached_by(n, cluster.groups, cluster.links).size() >= rules_.quorum();
  }
  return state;
}

void PbftWatch::add_witnesses(std::set<std::string>& witnesses) const {
  for (const std::string_view witness : witnesses_) witnesses.emplace(witness);
}

void PbftWatch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  const auto executed = static_cast<double>(executed_.value());
  figures.emplace_back("entries_committed", executed);
  figures.emplace_back("highest_view", static_cast<double>(view_.value()));
  figures.emplace_back("messages_per_request",
                       executed > 0 ? static_cast<double>(ordering_messages_) / executed : NAN);
  figures.emplace_back(
      "requests_per_batch",
      batches_ > 0 ? static_cast<double>(requests_) / static_cast<double>(batches_) : NAN);
}

}  // namespace built_in
}  // namespace lockstep::sim
