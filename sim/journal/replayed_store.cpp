#include "sim/journal/replayed_store.hpp"

#include "core/journal/store_state.hpp"
#include "sim/journal/replayed.hpp"
#include "sim/journal/store_invariants.hpp"
#include "sim/protocols/raft/adaptor.hpp"

namespace lockstep::sim {
namespace {

class ReplayedStore final : public ReplayedMachines<RaftProtocol> {
 public:
  using ReplayedMachines::ReplayedMachines;

  bool start(Instant, const journal::Header& header) override {
    return started() != nullptr && construct(header);
  }
  bool restore(const journal::Header& header, std::string_view checkpoint) override {
    return construct(header) && journal::restore_replica(checkpoint, *machine(header.node));
  }
  void stop(Instant, NodeId node) override { machine(node).reset(); }

  std::vector<Violation> check_step(const TracedStep& step, Instant) override {
    const raft::Raft& raft = machine(step.node)->raft();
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

 private:
  bool construct(const journal::Header& header) {
    const auto setup = journal::decode_store_setup(header.setup);
    if (!setup) return false;
    machine(header.node) = std::make_unique<kv::Replica>(raft::Member{header.node, setup->folder},
                                                         setup->config, header.seed);
    invariants_.started(header.node, setup->folder);
    return true;
  }

  StoreInvariants invariants_;
};

}  // namespace

std::unique_ptr<ReplayedCluster> replayed_store(std::uint32_t highest_node) {
  return std::make_unique<ReplayedStore>(highest_node);
}

}  // namespace lockstep::sim
