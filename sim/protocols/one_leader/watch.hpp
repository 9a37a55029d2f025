// What the simulator watches where three machines share nodes: the store and the message log as if
// each were alone, actions under tokens, and that one leads all three in the end. Of the election's
// own rules, only "leases overlap" is checked here.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/protocols/advanced_bully/leases.hpp"
#include "sim/protocols/advanced_bully/progress.hpp"
#include "sim/protocols/lamport/watch.hpp"
#include "sim/protocols/one_leader/availability.hpp"
#include "sim/protocols/one_leader/member.hpp"
#include "sim/protocols/one_leader/rules.hpp"
#include "sim/protocols/raft/watch.hpp"

namespace lockstep::sim::one_leader {

class Watch {
 public:
  static constexpr bool judges_quiet = true;
  using Alphabet = Member::Alphabet;

  Watch(const Scenario& scenario, const Plan& plan);

  void started(Instant now, NodeId node, const std::vector<Alphabet::Record>& durable,
               std::uint32_t wiped = 0);
  void clock_tells(Instant told) { clock_ = told; }
  void stepped(Instant now, NodeId node, const Member& member, const Event<Alphabet>& event,
               const Effects<Alphabet>& effects);
  void crashed(Instant now, NodeId node, const Member& member);
  void disturbed();

  [[nodiscard]] bool take_change();
  [[nodiscard]] std::string take_news() { return std::exchange(news_, {}); }
  [[nodiscard]] bool settled(const Cluster<Member>& cluster) const;
  // The leader is the store's. The cluster serves while the store and the message log do.
  [[nodiscard]] ServiceState service(const Cluster<Member>& cluster) const;
  [[nodiscard]] std::uint64_t service_changes() const {
    return store_.service_changes() + log_.service_changes();
  }
  static constexpr auto complete_figures = RaftWatch::complete_figures;
  void judge_quiet(Instant now, const Cluster<Member>& cluster);
  void finished(Instant now, const Cluster<Member>& cluster);
  [[nodiscard]] std::optional<Instant> leader_since() const { return store_.leader_since(); }

  [[nodiscard]] std::vector<Violation>& violations() { return actions_.violations(); }
  void add_witnesses(std::set<std::string>& witnesses) const;
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const;
  void list_checks(CheckList& checks) const;
  void add_signs(PremiseSigns& signs) const;

 private:
  struct Seen {
    std::uint64_t store_steps = 0, log_steps = 0;
    raft::LogIndex applied;
    std::string leads;  // what, in words
    Instant clock;      // at its latest step
    bool is_full = false;
  };

  void look_at(Instant now, NodeId node, const Member& member, const JointAlphabet::Notice& notice);
  void note_posts(Instant now, NodeId node, const Effects<lamport::Alphabet>& effects);
  void note_lease(Instant now, NodeId node, const advanced_bully::AdvancedBully& election);
  void note_roster(const raft::Raft& store);
  void judge_availability(Instant now, const Cluster<Member>& cluster);
  void collect();

  const bool leads_all_;
  const Duration patience_;
  RaftWatch store_;
  LamportWatch log_;
  ActionRules actions_;
  ProgressRule acts_, posts_;
  std::vector<Seen> seen_;
  std::optional<Instant> apart_since_;  // in the quiet
  std::string news_;
  std::uint64_t done_ = 0, fenced_ = 0, follower_reads_ = 0;
  LeaseWatch leases_;
  AvailabilityRules availability_;
  Instant clock_;  // of the node that takes a step
  Roster roster_;  // the newest that is committed
  bool voters_changed_ = false;
  NodeId lease_holder_;  // the latest
  bool lease_passed_ = false;
};

// How long the leaders may be apart where nothing is disturbed.
[[nodiscard]] Duration longest_apart(const Plan& plan);

}  // namespace lockstep::sim::one_leader
