// GroupsProtocol: a cluster of lockstepd that is founded with the scenario's groups. Every node is
// a voter of the store as well.
#pragma once

#include <deque>
#include <map>

#include "node/harness/protocols/groups/client.hpp"
#include "node/harness/protocols/store/protocol.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::processes {

class GroupsProtocol final : private RaftSide, public RaftProtocol {
 public:
  explicit GroupsProtocol(const sim::Scenario& scenario);

  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::string path_of(const std::string& key) const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override;
  [[nodiscard]] std::vector<std::string> differences() const override;
  [[nodiscard]] const Names& rules() const override;
  [[nodiscard]] const Names& unknowable() const override;
  [[nodiscard]] Names unmeasured() const override;
  [[nodiscard]] bool judges_answers() const override { return true; }

  [[nodiscard]] Settings prepare(const Home& /*home*/) const override { return {}; }
  // The run begins when the groups are founded.
  void configure(NodeProcess& node, std::function<void(bool)> done) override;
  void started(std::uint32_t node) override { stopped(node); }
  void stopped(std::uint32_t node) override;
  NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) override;
  [[nodiscard]] sim::FieldOf fields() const override;
  // For the map, and for the next of the scenario's changes.
  void ask_more(NodeProcess& node) override;

  [[nodiscard]] std::unique_ptr<Client> client(const ClientSetting& setting) override;
  [[nodiscard]] bool order(NodeProcess& node, const std::string& verb) override;
  [[nodiscard]] bool agreed(const std::vector<sim::EndpointSet>& groups) const override;
  [[nodiscard]] bool serves(const std::vector<sim::EndpointSet>& groups,
                            const sim::Links& links) const override;

  void ends(const std::vector<sim::EndpointSet>& /*groups*/, Instant /*calm_since*/) override {
    calls_.over = true;
  }
  [[nodiscard]] Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                    Instant ended) override;
  void judge_clients(const std::vector<sim::HistoryOperation>& history, Instant ended,
                     Conclusion& conclusion, sim::Outcome& outcome) override;

 private:
  void read_map(const nlohmann::json& told);
  void make_next_change(NodeProcess& node);

  const sim::Scenario& whole_;
  const sim::sharded::Plan plan_;
  groups::ShardMap map_;  // the newest that was told
  Random random_;
  std::vector<std::map<std::string, std::uint64_t>> fields_;  // of each node; empty: it is down
  std::vector<bool> has_begun_;
  std::size_t next_change_ = 0;
  std::optional<Instant> change_asked_;
  std::deque<std::vector<node::Server>> coordinators_;  // for each client, in its order
  StoreCalls calls_;
};

}  // namespace lockstep::processes
