// What is seen of a Lamport log from outside: the facts its rules want, witnesses and figures.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/lamport/lamport.hpp"
#include "sim/protocols/lamport/promises.hpp"
#include "sim/protocols/lamport/rules.hpp"
#include "sim/protocols/lamport/traffic.hpp"
#include "sim/world/faults/rewrite.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

class LamportWatch {
 public:
  static constexpr bool judges_quiet = true;
  using Alphabet = lamport::Alphabet;

  explicit LamportWatch(const Scenario& scenario);
  void started(Instant now, NodeId node, const std::vector<lamport::Record>& durable,
               std::uint32_t wiped = 0);
  void stepped(Instant now, NodeId node, const lamport::Lamport& machine,
               const Event<Alphabet>& event, const Effects<Alphabet>& effects);
  void crashed(Instant now, NodeId node, const lamport::Lamport& machine);
  // Of messages between endpoints, by their numbers in the run.
  void sent(std::uint64_t message, std::uint32_t from) { rules_.causes().sent(message, from); }
  void delivered(std::uint64_t message, std::uint32_t to) { rules_.causes().received(message, to); }
  void disturbed() { rules_.disturbed(); }

  [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }
  // Every group of nodes that reach one another has one leader that all of it follow. A
  // minority may instead have none.
  [[nodiscard]] bool settled(const Cluster<lamport::Lamport>& cluster) const;
  // The log serves while a running leader reaches a majority, or in multicast mode while all
  // members reach one another.
  [[nodiscard]] ServiceState service(const Cluster<lamport::Lamport>& cluster) const;
  [[nodiscard]] std::uint64_t service_changes() const { return service_changes_; }
  void complete_figures(Instant end, const ServiceTimeline& timeline, Outcome& outcome) const;
  void judge_quiet(Instant now, const Cluster<lamport::Lamport>& cluster);
  void finished(Instant now, const Cluster<lamport::Lamport>& cluster);
  [[nodiscard]] std::optional<Instant> leader_since() const {
    return coordinators_ == 1 ? std::optional(since_) : std::nullopt;
  }
  [[nodiscard]] std::vector<Violation>& violations() { return rules_.violations(); }
  void add_witnesses(std::set<std::string>& witnesses) const;
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const;
  void list_checks(CheckList& checks) const;
  void add_signs(PremiseSigns& signs) const;

  // For the exhaustive search (history.cpp).
  [[nodiscard]] CheckedRules checked_rules() const;
  [[nodiscard]] std::string history() const;

 private:
  struct LogReader {
    lamport::Stamp after;
    std::map<lamport::Stamp, lamport::Origin> retained;  // read, and not dropped since
  };

  void read_along(NodeId node, const lamport::Lamport& machine);
  [[nodiscard]] std::vector<LamportRules::Group> groups_of(
      const Cluster<lamport::Lamport>& cluster) const;
  void look_at(Instant now, NodeId node, const Event<Alphabet>& event,
               const lamport::Lamport& machine);
  void look_at(Instant now, NodeId node, const Effect<Alphabet>& effect);
  void look_at(Instant now, NodeId node, const lamport::Notice& notice);

  LamportRules rules_;
  LamportTraffic traffic_;
  Duration patience_;  // what all logs may take to become equal
  bool named_;         // rosters name the members
  std::vector<bool> leads_;
  std::vector<bool> is_full_;  // the disk, so that the node takes no copies
  std::map<RequestId, lamport::Origin> asked_;  // posts, by request
  std::map<lamport::Stamp, Instant> unshown_;   // stamped here and not shown here
  NodeId last_coordinator_;
  Instant since_;
  int coordinators_ = 0;
  bool changed_ = false, two_ = false, out_of_order_ = false;
  Duration longest_wait_;  // from a stamp to where it is shown by whoever stamped it
  std::size_t longest_log_ = 0;
  std::uint64_t elections_ = 0, changes_ = 0, stamps_ = 0, causality_ = 0, merged_ = 0, gaps_ = 0;
  LamportPromises promises_;
  std::vector<LogReader> readers_;  // by node
  std::vector<bool> is_final_;      // the order at that node
  bool begins_mixed_;               // posts are acknowledged as by a version without terms
  std::vector<std::optional<Instant>> last_shown_;  // by node
  std::uint64_t service_changes_ = 0;               // of leaders and rosters
  bool has_acknowledged_ = false, has_shown_ = false;
};

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(extern template, lockstep::lamport::Message);
