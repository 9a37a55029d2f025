// The rules of guarded values, which also hold beside traitors and wrong clocks.
//
// Said before durable: a write is acknowledged only when a quorum has it on disk.
// Configuration safety: a change of members ends only when a quorum of the new voters has each
// acknowledged value, or a newer one of its key, on disk. Nobody copies a value that no leader
// wrote.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/advanced_bully/advanced_bully.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

class GuardedValueRules {
 public:
  using Alphabet = advanced_bully::Alphabet;

  explicit GuardedValueRules(const Scenario& scenario);

  void exempt(NodeId node) { faulty_.insert(node); }
  void started(NodeId node, const std::vector<advanced_bully::Record>& durable,
               std::uint32_t wiped);
  // `told` is the time on the node's own clock.
  void stepped(Instant now, Instant told, const advanced_bully::AdvancedBully& machine,
               const Event<Alphabet>& event, const Effects<Alphabet>& effects,
               std::vector<Violation>& found);

 private:
  using Tokens = std::map<std::string, fencing::Token>;  // the highest of each key
  struct Write {
    RecordSeq record;
    std::string key;
    fencing::Token token;
  };
  struct Node {
    Seat seat;
    RecordSeq written;
    std::deque<Write> unsynced;
    std::string latest_key;  // of its latest accepted action
  };

  [[nodiscard]] std::string flaw_of_record(NodeId node, const advanced_bully::Record& record);
  [[nodiscard]] std::string flaw_of_change() const;
  [[nodiscard]] bool quorum_has(const Seats& voters, const std::string& key,
                                const fencing::Token& token) const;

  quorum::Table promised_;
  std::uint32_t count_;
  std::map<NodeId, Node> nodes_;
  std::set<NodeId> faulty_;  // they may claim to have any value
  std::map<Seat, Tokens> durable_;
  std::set<std::uint64_t> genuine_;  // digests of the actions that members took from leaders
  std::map<RosterNumber, Tokens> acknowledged_;
  Roster changed_;  // the latest joint roster whose leader has consented to its end
  std::set<std::string> reported_;
};

}  // namespace lockstep::sim
