// AdvancedBullyProtocol: the advanced Bully election that a cluster of lockstepd runs beside its
// store (docs/protocols/election.md).
//
// A run makes its own keys. What the nodes measure of this machine, which may be busy with others,
// is overridden: only the scenario says that a node is tired.
#pragma once

#include "core/advanced_bully/config.hpp"
#include "node/harness/protocols/advanced_bully/client.hpp"
#include "node/harness/protocols/advanced_bully/elections.hpp"
#include "node/harness/protocols/advanced_bully/tokens.hpp"
#include "node/harness/protocols/advanced_bully/trails.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/protocols/advanced_bully/certified.hpp"

namespace lockstep::processes {

class AdvancedBullyProtocol final : public Protocol {
 public:
  // The scenario must outlive this object.
  explicit AdvancedBullyProtocol(const sim::Scenario& scenario);

  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::string path_of(const std::string& key) const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override { return obstacles_; }
  [[nodiscard]] const Names& rules() const override;
  [[nodiscard]] const Names& unknowable() const override;
  [[nodiscard]] Names unmeasured() const override { return {"election_messages"}; }
  [[nodiscard]] std::vector<std::string> differences() const override {
    return {"vitals: nodes report 10 % CPU and 30 % memory until the scenario sets other values"};
  }

  // Makes its keys.
  [[nodiscard]] Settings prepare(const Home& home) const override;
  void started(std::uint32_t node) override;
  void configure(NodeProcess& node, std::function<void(bool)> done) override;
  void stopped(std::uint32_t node) override;

  [[nodiscard]] std::string status_target() const override { return "/v1/election/status"; }
  [[nodiscard]] std::string events_target() const override { return "/v1/election/events?after="; }
  NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) override;
  [[nodiscard]] NodeEvent read_event(const nlohmann::json& event) const override;
  void saw(NodeEvent event) override { trails_.told(std::move(event)); }
  // What its resource keeps, where anybody acts.
  void ask_more(NodeProcess& node) override;

  [[nodiscard]] std::unique_ptr<Client> client(const ClientSetting& setting) override;
  [[nodiscard]] bool order(NodeProcess& node, const std::string& verb) override;
  [[nodiscard]] bool measure(NodeProcess& node, const sim::Measure& found) override;

  // As the simulator has it: in each group that can elect one leads and all follow, in one epoch;
  // in the others nobody may act.
  [[nodiscard]] bool agreed(const std::vector<sim::EndpointSet>& groups) const override;
  [[nodiscard]] bool serves(const std::vector<sim::EndpointSet>& groups,
                            const sim::Links& links) const override;
  [[nodiscard]] bool may_act(const std::vector<sim::EndpointSet>& groups) const override;
  void complete_figures(Instant ended, const sim::ServiceTimeline& timeline,
                        sim::Outcome& outcome) const override;
  [[nodiscard]] std::optional<Instant> leader_since(
      const std::vector<sim::TracedFault>& faults) const override;

  // Its trail.
  void read_disk(const Home& home, const Clock& clock, Instant ended) override;
  [[nodiscard]] Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                    Instant ended) override;

 private:
  struct Member {
    // As it last said, in this incarnation.
    std::string role = "follower";
    std::uint64_t leader = 0, epoch = 0;  // whom it follows: its id, 0: nobody; and since when
    bool may_act = false;                 // it leads with a lease
    // As it was seen.
    std::optional<Instant> leads_since;  // and it still does
    std::uint64_t floor = 0;             // newest epoch it told of before it was last started
    bool asking = false;                 // for what its resource keeps
    std::string vitals;                  // what it is told to measure
    std::string hospital = "{}";         // of `setup`, until it has them: it keeps them itself
  };
  void act(NodeProcess& node);

  const sim::Scenario& scenario_;
  const std::vector<Obstacle> obstacles_;
  const advanced_bully::Config config_;
  const sim::Electorate everybody_;
  bool acts_ = false;  // the scenario lets nodes act
  bool certified_;     // nobody leads without a quorum, of which two share somebody
  std::vector<Member> members_;
  Trails trails_;
  CoordinatorIntervals coordinators_;
  Tokens tokens_;
  std::vector<NodeEvent> roles_;  // seen in
  std::vector<sim::Violation> violations_;
  bool resigned_ = false, struck_ = false;
};

}  // namespace lockstep::processes
