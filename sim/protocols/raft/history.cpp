// What Raft's checker remembers, for the exhaustive search. The structured bindings stop compiling
// when a class gains a member, so that none is forgotten here.
#include "sim/check/state_key.hpp"
#include "sim/protocols/raft/watch.hpp"

namespace lockstep::sim {

// A print covers all earlier entries and their terms.
void LogPrints::append_to(std::string& key) const {
  append_key(key, last_index(), print_at(last_index()));
}

void PrintRegistry::append_to(std::string& key) const {
  const auto& [first, others] = *this;
  auto all = others;  // which term came first makes no difference
  for (std::size_t i = 0; i < first.size(); ++i)
    all.try_emplace({raft::LogIndex(i + 1), first[i].term}, first[i].print);
  append_key(key, all);
}

void RaftPromises::append_to(std::string& key) const {
  const auto& [places, folders, servers, promised_votes] = *this;
  append_key(key, places, folders, promised_votes, servers.size());
  for (const auto& [log, last, writes] : servers) {
    append_key(key, log, last.term, last.vote, writes.size());
    for (const auto& [record, term, vote, change] : writes) {
      append_key(key, record, term, vote, change.first, change.prefixes().size());
      for (const auto& prefix : change.prefixes()) append_key(key, prefix.print);
    }
  }
}

void RaftRules::append_to(std::string& key) const {
  const auto& [time, servers, promises, everybody, told, led_to, registry, committed, leaders,
               states, unreported, seen] = *this;
  append_key(key, promises, led_to, registry, leaders, states, committed.size());
  // The print already includes the entry's own term.
  for (const auto& [print, term, own_term] : committed) append_key(key, print, term);
  for (const auto& [view, log, records, reported, configurations, snapshot] : servers) {
    const auto& [term, vote, role, commit, last_index, last_term] = view;
    append_key(key, term, vote, role, commit, last_index, last_term, log, records, reported,
               configurations, snapshot);
  }
}

// The other members serve metrics, coverage conditions, leases and liveness.
std::string RaftWatch::history() const {
  std::string key = state_key(rules_);
  for (const auto& [newest, writes] : snapshots_) append_key(key, newest, writes);
  return key;
}

CheckedRules RaftWatch::checked_rules() const {
  return {.inputs = CheckedRules::Inputs::step,
          .always = {"election safety", "leader append-only", "log matching", "leader completeness",
                     "state machine safety", "term goes back", "commit goes back", "vote changed",
                     "commit beyond log", "vote for older log", "leader without votes",
                     "commit without copies", "commit of older term", "said before durable",
                     "configuration safety"},
          .ignores_idle_steps = true};
}

}  // namespace lockstep::sim
