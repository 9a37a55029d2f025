// The node processes of a run, and the steps that they have reported. Nodes are counted from 0.
//
// A node that is down has a fresh process too, which waits for its Start command. A restart thus
// happens when the scenario says, however long a login or the loading of a program takes.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/real/hosts.hpp"

namespace lockstep::real {

class NodeProcesses {
 public:
  // Returns when all nodes are connected to one another. Throws RunFailed.
  NodeProcesses(const sim::Scenario& scenario, const Hosts& hosts);

  // Replaces the node's process by a fresh one.
  void respawn(std::uint32_t node, bool wipe);
  void send(std::uint32_t node, const Command& command);
  // Reads what the nodes have reported, and waits up to `timeout` if there is nothing.
  void receive(Duration timeout);
  // Receives until `done` holds. Returns false if the node ends or stays silent before that.
  bool await(std::uint32_t node, const std::function<bool()>& done);

  [[nodiscard]] std::deque<Step>& steps(std::uint32_t node) { return nodes_[node].steps; }
  [[nodiscard]] bool has_ended(std::uint32_t node) const;
  // The node's host_clock() minus ours.
  [[nodiscard]] Duration clock_offset(std::uint32_t node) const { return nodes_[node].offset; }
  // Describes a node that has ended or stays silent.
  [[nodiscard]] std::string trouble(std::uint32_t node);

 private:
  struct Node {
    Configure settings;
    std::unique_ptr<PipedProcess> process;
    bool listening = false, connected = false;
    std::optional<Instant> clock_reading;
    Duration offset;
    std::deque<Step> steps;
  };

  void read_reports(std::uint32_t node);
  void await_listening(std::uint32_t node);
  void measure_clock(std::uint32_t node);
  [[nodiscard]] std::string name_of(std::uint32_t node) const;

  const Hosts& hosts_;
  std::vector<Node> nodes_;
  Connect members_;
};

}  // namespace lockstep::real
