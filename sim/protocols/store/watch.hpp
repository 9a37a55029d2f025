// What the simulator watches in a store with transactions, watches and leases: all that it does in
// Raft, every call of the clients, the streams that servers push, and the instant at which a lease
// ends, which no client sees.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/protocols/raft/watch.hpp"
#include "sim/protocols/store/check/judge.hpp"
#include "sim/protocols/store/client.hpp"
#include "sim/protocols/store/lease_time.hpp"
#include "sim/protocols/store/streams.hpp"

namespace lockstep::sim::store {

class Watch : public RaftWatch {
 public:
  Watch(const Scenario& scenario, const StoreConfig& config);

  void stepped(Instant now, NodeId node, const kv::Replica& machine, const Event<Alphabet>& event,
               const Effects<Alphabet>& effects);
  void crashed(Instant now, NodeId node, const kv::Replica& machine);
  void refounded(NodeId founder, const std::vector<raft::Record>& records);
  void client_stepped(Instant now, NodeId client, const Client::Out& effects);
  void judge_clients(Instant now, Instant calm_since, const std::vector<HistoryOperation>& history,
                     const RunOptions& options, Outcome& outcome);
  void add_witnesses(std::set<std::string>& witnesses) const;
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const;
  void list_checks(CheckList& checks) const;
  void add_signs(PremiseSigns& signs) const;

 private:
  void look_at_leases(Instant now, NodeId node, const kv::Store& store);

  const Scenario& scenario_;
  Journal journal_;
  Streams streams_;
  Findings findings_;
  raft::LogIndex applied_;        // by the server that is furthest
  std::set<kv::LeaseId> leases_;  // in its store then
  LeaseTime lease_time_;
  bool has_true_clocks_ = !has_fault<ClockFault>(scenario_);
  bool has_stored_lease_ = false;
};

}  // namespace lockstep::sim::store
