// StoreProtocol: transactions, watches and locks against a cluster of lockstepd. Its nodes are
// told and watched as Raft's are; its clients and their checks are the simulator's.
#pragma once

#include "node/harness/protocols/raft/protocol.hpp"
#include "node/harness/protocols/store/client.hpp"

namespace lockstep::processes {

// A base of its own, since it must be there before the protocol that refers to it.
struct RaftSide {
  sim::Scenario raft_side;
};

class StoreProtocol final : private RaftSide, public RaftProtocol {
 public:
  explicit StoreProtocol(const sim::Scenario& scenario);

  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::string path_of(const std::string& key) const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override;
  [[nodiscard]] const Names& rules() const override;

  [[nodiscard]] std::unique_ptr<Client> client(const ClientSetting& setting) override {
    return std::make_unique<StoreClient>(whole_, setting, client_sightings(), calls_);
  }
  void ends(const std::vector<sim::EndpointSet>& groups, Instant calm_since) override;
  void judge_clients(const std::vector<sim::HistoryOperation>& history, Instant ended,
                     Conclusion& conclusion, sim::Outcome& outcome) override;

 private:
  const sim::Scenario& whole_;
  StoreCalls calls_;
  Instant calm_since_;
};

}  // namespace lockstep::processes
