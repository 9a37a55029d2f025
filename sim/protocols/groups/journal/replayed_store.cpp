#include "sim/protocols/groups/journal/replayed_store.hpp"

#include <map>
#include <set>

#include "core/journal/store_state.hpp"
#include "sim/protocols/groups/journal/replayed_groups.hpp"
#include "sim/protocols/groups/journal/store_invariants.hpp"
#include "sim/protocols/raft/adaptor.hpp"
#include "sim/world/replayed.hpp"

namespace lockstep::sim {
namespace {

// A cluster that was sharded from the beginning has an even id.
bool has_data_groups(const kv::Replica& replica) {
  const std::uint64_t id = replica.raft().configuration().cluster.value();
  return (id != 0 && id % 2 == 0) || replica.store().handover().has_begun();
}

class ReplayedStore final : public ReplayedMachines<RaftProtocol> {
 public:
  using ReplayedMachines::ReplayedMachines;

  bool decode(std::string_view event) override {
    is_for_groups_ = journal::groups_marker_of(event).has_value();
    return is_for_groups_ ? groups_.decode(event) : ReplayedMachines::decode(event);
  }

  bool start(Instant, const journal::Header& header) override {
    return !is_for_groups_ && started() != nullptr && construct(header);
  }
  bool restore(const journal::Header& header, std::string_view checkpoint) override {
    return construct(header) && journal::restore_replica(checkpoint, *machine(header.node));
  }
  void stop(Instant, NodeId node) override {
    if (has_data_groups(*machine(node))) sharded_.insert(node);
    machine(node).reset();
    groups_.stop(node);
  }

  bool can_step(NodeId node) const override { return !is_for_groups_ || groups_.can_step(node); }
  std::uint64_t step(NodeId node, Instant now) override {
    if (!is_for_groups_) return ReplayedMachines::step(node, now);
    skipped_.try_emplace(node);
    return groups_.step(node, now);
  }
  void skip(NodeId node) override {
    groups_.stop(node);
    Skipped& skipped = skipped_[node];
    ++skipped.steps;
    skipped.was_too_large = skipped.was_too_large || groups_.is_omitted();
  }

  void trace_input(TracedStep& step) const override {
    is_for_groups_ ? groups_.trace_input(step) : ReplayedMachines::trace_input(step);
  }
  void trace_output(TracedStep& step) const override {
    step.state =
        RaftProtocol::state_text(*machines_[step.node.value() - 1]) + groups_.state_text(step.node);
    is_for_groups_ ? groups_.trace_effects(step) : trace_replayed_effects<Alphabet>(effects_, step);
  }

  std::vector<Violation> check_step(const TracedStep& step, Instant) override {
    const raft::Raft& raft = machine(step.node)->raft();
    if (is_for_groups_) return groups_.check_step(step, raft.configuration().cluster);
    StoreInvariants::View view{raft.configuration().cluster, raft.term(),
                               raft.role() == raft::RoleName::leader, raft.commit(), &raft.log()};
    for (const auto& effect : effects_) {
      const auto* send = std::get_if<Send<raft::Message>>(&effect);
      if (send == nullptr) continue;
      if (const auto* vote = raft::answer_in<raft::VoteGranted>(send->message))
        view.votes.emplace_back(vote->term, send->to);
    }
    return invariants_.stepped(step.at, step.node, view);
  }

  bool needs_all_steps() const override { return false; }
  bool is_foreign(NodeId node) const override { return invariants_.is_foreign(node); }

  std::vector<Omission> omissions() const override {
    std::vector<Omission> all;
    for (const NodeId node : sharded_) {
      if (!skipped_.contains(node))
        all.push_back({"the groups of " + to_text(node) +
                           ", which hold the keys of this sharded cluster; the replayed part of "
                           "its journal has none of their steps",
                       true});
    }
    for (const auto& [node, skipped] : skipped_) {
      if (skipped.steps == 0) continue;
      all.push_back({std::to_string(skipped.steps) + " steps of the groups of " + to_text(node) +
                         (skipped.was_too_large
                              ? ", because an event was too large for the journal"
                              : ", because groups can be replayed only from a node's start") +
                         "; raise --journal-bytes and restart the node",
                     true});
    }
    if (!skipped_.empty())
      all.push_back(
          {"the invariants between groups, such as the atomicity of transactions and moves"});
    all.push_back({"linearizability, liveness, and the election, messages and files services"});
    return all;
  }

 private:
  struct Skipped {
    std::uint64_t steps = 0;
    bool was_too_large = false;
  };

  bool construct(const journal::Header& header) {
    const auto setup = journal::decode_store_setup(header.setup);
    if (!setup) return false;
    machine(header.node) = std::make_unique<kv::Replica>(raft::Member{header.node, setup->folder},
                                                         setup->config, header.seed);
    invariants_.started(header.node, setup->folder);
    return true;
  }

  StoreInvariants invariants_;
  ReplayedGroups groups_;
  bool is_for_groups_ = false;  // the decoded event
  std::set<NodeId> sharded_;
  std::map<NodeId, Skipped> skipped_;  // has every node whose groups took a step
};

}  // namespace

std::unique_ptr<ReplayedCluster> replayed_store(std::uint32_t highest_node) {
  return std::make_unique<ReplayedStore>(highest_node);
}

}  // namespace lockstep::sim
