#include "sim/protocols/store/watch.hpp"

#include "sim/base/member_name.hpp"

namespace lockstep::sim::store {

Watch::Watch(const Scenario& scenario, const StoreConfig& config)
    : RaftWatch(scenario, config), scenario_(scenario), streams_(config, scenario.seed) {}

void Watch::stepped(Instant now, NodeId node, const kv::Replica& machine,
                    const Event<Alphabet>& event, const Effects<Alphabet>& effects) {
  RaftWatch::stepped(now, node, machine, event, effects);
  streams_.stepped(now, node, machine);
  if (const std::string flaw = has_true_clocks_ ? lease_time_.stepped(now, machine, event) : "";
      !flaw.empty())
    violations().push_back({"lease time lost", member_name(node) + " " + flaw, node, now});
  if (machine.applied() <= applied_) return;
  applied_ = machine.applied();
  look_at_leases(now, node, machine.store());
}

void Watch::crashed(Instant now, NodeId node, const kv::Replica& machine) {
  RaftWatch::crashed(now, node, machine);
  streams_.crashed(node);
  lease_time_.crashed(node);
}

void Watch::refounded(NodeId founder, const std::vector<raft::Record>& records) {
  RaftWatch::refounded(founder, records);
  streams_.refounded();
}

void Watch::look_at_leases(Instant now, NodeId node, const kv::Store& store) {
  const auto ended = std::erase_if(leases_, [&](kv::LeaseId id) {
    const bool has_ended = store.leases().find(id) == nullptr;
    if (has_ended) journal_.sighted(now, id, false);
    return has_ended;
  });
  if (leases_.size() != store.leases().size()) {
    std::vector<kv::Saved> all;
    store.leases().save(all);
    for (const kv::Saved& saved : all) leases_.insert(std::get<kv::SavedLease>(saved).id);
  }
  has_stored_lease_ = has_stored_lease_ || !leases_.empty();
  for (const kv::LeaseId id : leases_) {
    if (!store.leases().is_bound(id) || !store.leases().keys_of(id, 1).empty()) continue;
    violations().push_back({"lease leaked",
                            member_name(node) + " keeps lease " + std::to_string(id.value()) +
                                ", although all keys that the lease was created for are gone",
                            node, now});
  }
  if (ended == 0) return;
  for (const auto& [key, value] : store.data()) {
    const kv::LeaseId lease = store.stamps().of(key).lease;
    if (lease == kv::LeaseId() || leases_.contains(lease)) continue;
    violations().push_back({"lease outlives its end",
                            member_name(node) + " keeps " + cited(key) + " of lease " +
                                std::to_string(lease.value()) + ", which has ended",
                            node, now});
  }
}

void Watch::client_stepped(Instant now, NodeId client, const Client::Out& effects) {
  for (const auto& effect : effects) {
    const auto* const told = std::get_if<Notify<Client::Alphabet::Notice>>(&effect);
    if (told != nullptr) write_down(journal_, now, client, told->notice);
  }
}

void Watch::judge_clients(Instant now, Instant calm_since,
                          const std::vector<HistoryOperation>& history, const RunOptions& options,
                          Outcome& outcome) {
  for (const kv::LeaseId id : leases_) journal_.sighted(now, id, true);
  findings_ =
      judge_calls(scenario_, journal_, history, {now, calm_since, options.search_steps}, outcome);
  const Findings& pushed = streams_.findings();
  for (const Violation& one : pushed.violations) findings_.violations.push_back(one);
  findings_.witnesses.insert(pushed.witnesses.begin(), pushed.witnesses.end());
  violations().insert(violations().end(), findings_.violations.begin(), findings_.violations.end());
}

void Watch::add_witnesses(std::set<std::string>& witnesses) const {
  RaftWatch::add_witnesses(witnesses);
  witnesses.insert(findings_.witnesses.begin(), findings_.witnesses.end());
}

void Watch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  RaftWatch::add_figures(figures);
  add_call_figures(journal_, findings_, figures);
}

void Watch::add_signs(PremiseSigns& signs) const {
  RaftWatch::add_signs(signs);
  signs += streams_.findings().signs;
  signs.add("lease_stored", has_stored_lease_);
}

void Watch::list_checks(CheckList& checks) const {
  RaftWatch::list_checks(checks);
  if (has_true_clocks_) return;
  checks.skipped("lease time lost", "a clock fault changes the length of leases", "leave it out");
}

}  // namespace lockstep::sim::store
