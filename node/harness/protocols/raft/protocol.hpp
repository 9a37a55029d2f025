// RaftProtocol: the replicated store of a cluster of lockstepd.
#pragma once

#include "node/harness/protocols/protocol.hpp"
#include "node/harness/protocols/raft/client.hpp"
#include "node/harness/protocols/raft/log_comparison.hpp"

namespace lockstep::processes {

class RaftProtocol : public Protocol {
 public:
  explicit RaftProtocol(const sim::Scenario& scenario)
      : scenario_(scenario), members_(scenario.nodes) {}

  // What is the node's default is left out.
  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override;
  [[nodiscard]] const Names& rules() const override;
  [[nodiscard]] const Names& unknowable() const override;

  // A `setup` is the past of its log.
  [[nodiscard]] Settings prepare(const Home& home) const override;
  void started(std::uint32_t node) override { members_.at(node) = {}; }

  [[nodiscard]] std::string status_target() const override { return "/v1/status"; }
  NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) override;
  [[nodiscard]] NodeEvent read_event(const nlohmann::json& event) const override;
  void saw(NodeEvent event) override { events_.push_back(std::move(event)); }

  [[nodiscard]] std::unique_ptr<Client> client(const ClientSetting& setting) override {
    return std::make_unique<RaftClient>(scenario_, setting, clients_);
  }
  [[nodiscard]] bool order(NodeProcess& node, const std::string& verb) override;

  // One leader, its log committed, and every node that it reaches follows it.
  [[nodiscard]] bool agreed(const std::vector<sim::EndpointSet>& groups) const override;
  [[nodiscard]] bool serves(const std::vector<sim::EndpointSet>& groups,
                            const sim::Links& links) const override;
  void complete_figures(Instant ended, const sim::ServiceTimeline& timeline,
                        sim::Outcome& outcome) const override;
  [[nodiscard]] std::optional<Instant> leader_since(
      const std::vector<sim::TracedFault>& faults) const override;

  // Their logs are compared.
  void read_node(NodeProcess& node, std::function<void()> done) override;
  [[nodiscard]] Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                    Instant ended) override;
  void judge_clients(const std::vector<sim::HistoryOperation>& history, Instant ended,
                     Conclusion& conclusion, sim::Outcome& outcome) override {
    sim::judge_history(scenario_.expect, history, ended, conclusion.violations, outcome);
  }

 protected:
  [[nodiscard]] ClientSightings& client_sightings() { return clients_; }

 private:
  struct Member {  // as it last said
    std::string role;
    std::uint64_t term = 0, leader = 0;  // leader: its id; 0: none known
    std::uint64_t last = 0, commit = 0;  // of its log
  };

  const sim::Scenario& scenario_;
  std::vector<Member> members_;
  std::vector<NodeEvent> events_;
  std::uint64_t committed_ = 0;
  ClientSightings clients_;
  LogComparison logs_;
};

}  // namespace lockstep::processes
