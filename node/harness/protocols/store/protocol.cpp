#include "node/harness/protocols/store/protocol.hpp"

#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/protocols/store/check/judge.hpp"
#include "sim/protocols/store/format.hpp"

namespace lockstep::processes {

StoreProtocol::StoreProtocol(const sim::Scenario& scenario)
    : RaftSide{sim::side_of(scenario, "raft")}, RaftProtocol(raft_side), whole_(scenario) {}

Settings StoreProtocol::settings() const {
  const sim::StoreConfig config = sim::store::servers_of(whole_);
  Settings settings = RaftProtocol::settings();
  settings.emplace_back("raft.snapshot_bytes", std::to_string(config.raft.snapshot_bytes));
  settings.emplace_back("raft.watch_bytes", std::to_string(config.watch_bytes));
  return settings;
}

std::string StoreProtocol::path_of(const std::string& key) const {
  return key == "raft.watch_bytes" ? "config.watch_bytes" : "config." + key;
}

std::vector<Obstacle> StoreProtocol::obstacles() const {
  std::vector<Obstacle> found = RaftProtocol::obstacles();
  if (sim::store::habits_of(whole_).by != kv::anybody)
    found.push_back({"workload",
                     "'revoke' lets clients choose the token identity of each request, which a "
                     "real node does not allow"});
  return found;
}

const Names& StoreProtocol::rules() const {
  static const Names names = [this] {
    Names all = RaftProtocol::rules();
    const auto of_raft = sim::raft_format().rules;
    for (const std::string& rule : sim::store::format().rules) {
      if (std::find(of_raft.begin(), of_raft.end(), rule) == of_raft.end()) all.insert(rule);
    }
    return all;
  }();
  return names;
}

void StoreProtocol::ends(const std::vector<sim::EndpointSet>& /*groups*/, Instant calm_since) {
  calls_.over = true;
  calm_since_ = calm_since;
}

void StoreProtocol::judge_clients(const std::vector<sim::HistoryOperation>& history, Instant ended,
                                  Conclusion& conclusion, sim::Outcome& outcome) {
  const sim::store::Findings found =
      sim::store::judge_calls(whole_, calls_.journal, history, {ended, calm_since_}, outcome);
  conclusion.violations.insert(conclusion.violations.end(), found.violations.begin(),
                               found.violations.end());
  conclusion.witnesses.insert(found.witnesses.begin(), found.witnesses.end());
  sim::store::add_call_figures(calls_.journal, found, conclusion.figures);
}

}  // namespace lockstep::processes
