// The interface of one ready-made check. A monitor sees each notice once, and keeps a summary that
// outlasts the crashes of nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/machine.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::hosted {

class CheckDeclaration;

// A notice of an honest node. Reading a field that is missing or malformed throws MachineFailed.
struct SeenNotice {
  Instant at;
  NodeId node;
  const std::string& type;
  JsonTree body;
  std::uint32_t nodes;
  const std::set<NodeId>& faulty;
  // The last word of each violated rule, and what the node did.
  std::vector<std::pair<const char*, std::string>> violations = {};

  // Equal values have equal texts. The empty path gives "".
  [[nodiscard]] std::string value(const std::string& path) const;
  [[nodiscard]] std::int64_t integer(const std::string& path) const;
  // Null and 0 give `nobody`. The node need not exist.
  [[nodiscard]] NodeId node_in(const std::string& path) const;
  // A list of existing nodes. Null is the empty list.
  [[nodiscard]] std::set<NodeId> nodes_in(const std::string& path) const;
  void violates(const char* rule, std::string text) {
    violations.emplace_back(rule, std::move(text));
  }
};

// Running nodes that reach one another.
struct ConnectedNodes {
  std::set<NodeId> honest, faulty;
  std::set<NodeId> exempt = {};  // honest too, but of a kind of which no progress is required

  [[nodiscard]] bool has_honest(NodeId node) const {
    return honest.contains(node) || exempt.contains(node);
  }
};

class NoticeMonitor {
 public:
  virtual ~NoticeMonitor() = default;
  [[nodiscard]] virtual std::unique_ptr<NoticeMonitor> clone() const = 0;

  // Without the first of these notices, the monitor has judged nothing. Unused ones are "".
  [[nodiscard]] virtual std::vector<std::string> notices() const = 0;
  // The last word of each safety rule.
  [[nodiscard]] virtual std::vector<std::string> rules() const = 0;

  // Returns whether the notice gave the rules something to judge.
  virtual bool noticed(SeenNotice& notice) = 0;
  // The node has crashed, has stopped or has become faulty.
  virtual void left(NodeId node) = 0;
  // Liveness: describes what the group has yet to do about the notices up to `horizon`, or is "".
  [[nodiscard]] virtual std::string missing(const ConnectedNodes& group, Instant horizon) const = 0;
  // All that later verdicts depend on, apart from times. See sim::Checker::history.
  [[nodiscard]] virtual std::string history() const = 0;
  // The notice without which this rule has nothing to judge, or "" if any notice will do.
  [[nodiscard]] virtual std::string_view premise_of(std::string_view /*rule*/) const { return ""; }
};

[[nodiscard]] std::unique_ptr<NoticeMonitor> consensus_monitor(CheckDeclaration&, bool liveness);
[[nodiscard]] std::unique_ptr<NoticeMonitor> log_monitor(CheckDeclaration&, bool liveness);
[[nodiscard]] std::unique_ptr<NoticeMonitor> election_monitor(CheckDeclaration&, bool liveness);
[[nodiscard]] std::unique_ptr<NoticeMonitor> broadcast_monitor(CheckDeclaration&, bool liveness);
[[nodiscard]] std::unique_ptr<NoticeMonitor> raft_monitor(CheckDeclaration&, bool liveness);

// All voters in Raft's notice `members_changed`, including the outgoing ones.
[[nodiscard]] std::set<NodeId> voters_in(const SeenNotice& notice);

// Shortens a long value for a violation's text.
[[nodiscard]] std::string abridged(const std::string& value);

}  // namespace lockstep::hosted
