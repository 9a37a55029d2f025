// What all threads of a search share: the numbered node states and checker states, the initial
// state, and the inputs that come from outside the cluster.
#pragma once

#include <mutex>

#include "sim/search/explore/checker_graph.hpp"
#include "sim/search/explore/state.hpp"

namespace lockstep::sim::explore {

struct Model {
  // The world must stay as it is while steps are checked.
  Model(const Scenario& explored, DirectedWorld& world);

  // A local message is neither lost nor duplicated, but does not survive a crash.
  [[nodiscard]] bool is_local(const Input& message) const {
    return local_delivery && message.from == message.node;
  }
  // Whether the message stays in flight after its delivery.
  [[nodiscard]] bool repeats(Id message) const {
    return plan.duplicates == Exploration::unlimited && !is_local(nodes.input(message));
  }
  [[nodiscard]] bool is_cut(const Input& message) const {
    return !links.untouched() && !is_local(message) && links.is_cut(message.from, message.node);
  }
  // Puts a message in flight, unless its link is cut.
  void send(State& state, Id message) const;

  const Scenario& scenario;
  const Exploration& plan;
  const Links& links;

  std::mutex lock;  // for the two graphs, and so for all of the protocol's code
  NodeGraph nodes;
  std::optional<CheckerGraph> checkers;  // none in a replay, where the World checks the steps

  State initial;
  std::vector<std::pair<Id, std::uint64_t>> initial_messages;  // with their numbers in the run
  std::vector<Id> requests, forged;
  std::vector<std::vector<Id>> proposals;  // each has one input for each node
  bool local_delivery = false;
};

}  // namespace lockstep::sim::explore
