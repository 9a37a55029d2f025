// LamportProtocol: the message log of a cluster of lockstepd. Roles and counts are what the nodes
// say each time they are asked; their logs are read at the end.
#pragma once

#include <map>

#include "core/lamport/config.hpp"
#include "node/harness/protocols/lamport/client.hpp"
#include "node/harness/protocols/protocol.hpp"

namespace lockstep::processes {

class LamportProtocol final : public Protocol {
 public:
  explicit LamportProtocol(const sim::Scenario& scenario);

  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override;
  [[nodiscard]] const Names& rules() const override;
  [[nodiscard]] const Names& unknowable() const override;

  void stopped(std::uint32_t node) override { members_.at(node) = {}; }

  [[nodiscard]] std::string status_target() const override { return "/v1/lamport"; }
  NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) override;
  [[nodiscard]] NodeEvent read_event(const nlohmann::json& event) const override;
  void saw(NodeEvent) override {}
  [[nodiscard]] sim::FieldOf fields() const override;

  [[nodiscard]] std::unique_ptr<Client> client(const ClientSetting& setting) override {
    return std::make_unique<LamportClient>(scenario_, setting, posts_);
  }
  [[nodiscard]] bool order(NodeProcess&, const std::string&) override { return false; }

  // Each group follows one of its own: the Bully needs no majority.
  [[nodiscard]] bool agreed(const std::vector<sim::EndpointSet>& groups) const override;
  [[nodiscard]] bool serves(const std::vector<sim::EndpointSet>& groups,
                            const sim::Links& links) const override;
  [[nodiscard]] std::optional<Instant> leader_since(
      const std::vector<sim::TracedFault>&) const override;

  void ends(const std::vector<sim::EndpointSet>& groups, Instant calm_since) override;
  void read_node(NodeProcess& node, std::function<void()> done) override;
  [[nodiscard]] Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                    Instant ended) override;

 private:
  struct Counts {
    std::uint64_t elections = 0, violations = 0, out_of_order = 0, gaps = 0;
  };
  struct Member {  // as it last said, in this life
    std::string role = "down";
    Instant since;  // in that role
    Instant heard;
    std::uint64_t leader = 0, shown = 0;
    Counts counts;
  };

  void take_role(std::uint32_t node, const std::string& role, Instant at);
  void read_log(NodeProcess& node, std::function<void()> done);
  void judge_logs(const sim::EndpointSet& group, Instant ended);

  const sim::Scenario& scenario_;
  const lamport::Config config_;
  std::vector<Member> members_;
  Counts counts_;  // of all lives
  std::uint64_t changes_ = 0, longest_log_ = 0;
  std::optional<std::uint32_t> last_coordinator_;
  PostSightings posts_;
  std::vector<sim::EndpointSet> groups_;  // at the end
  Instant calm_since_;
  std::map<std::uint32_t, node::ShownLog> logs_;
  Conclusion seen_;
};

}  // namespace lockstep::processes
