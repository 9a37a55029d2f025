// Follows the steps of PBFT's replicas for the invariants, coverage conditions and metrics.
#pragma once

#include "core/pbft/replica.hpp"
#include "sim/protocols/pbft/rules.hpp"
#include "sim/world/serving.hpp"
#include "sim/world/simulated.hpp"

namespace lockstep::sim {
inline namespace built_in {

class PbftWatch : public PlainWatch {
 public:
  explicit PbftWatch(const Scenario& scenario);

  void corrupted(NodeId node) { rules_.corrupted(node); }
  void stepped(Instant now, NodeId node, const pbft::Replica& replica,
               const Event<pbft::Alphabet>& event, const Effects<pbft::Alphabet>& effects);
  // Whether the honest replicas that reach one another have executed the same number of requests.
  [[nodiscard]] bool settled(const Cluster<pbft::Replica>& cluster) const;
  // Only a request makes the replicas replace their primary, so they serve while a quorum of them
  // is connected.
  [[nodiscard]] ServiceState service(const Cluster<pbft::Replica>& cluster) const;
  [[nodiscard]] std::uint64_t service_changes() const { return view_.value(); }
  [[nodiscard]] std::optional<Instant> leader_since() const { return view_entered_; }
  [[nodiscard]] std::vector<Violation>& violations() { return rules_.violations; }
  void add_witnesses(std::set<std::string>& witnesses) const;
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const;

 private:
  void noticed(Instant now, const pbft::Replica& replica, const pbft::Notice& notice);

  PbftRules rules_;
  std::set<std::string_view> witnesses_;
  pbft::Sequence executed_;
  pbft::View view_;
  Instant view_entered_;
  std::uint64_t ordering_messages_ = 0;
  std::uint64_t requests_ = 0, batches_ = 0;  // executed, each counted once
};

}  // namespace built_in
}  // namespace lockstep::sim
