// Replica: checkpoints, which bound the log, and the installation of a transferred state.
#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void Replica::take_checkpoint(Slot& slot) {
  Snapshot snapshot = service_.snapshot();
  const Hash digest = digest_of(snapshot);
  slot.state = {{executed_, digest, {}}, std::move(snapshot)};
  broadcast(committee_.sign(Checkpoint{executed_, digest}));
}

void Replica::on(const Checkpoint& vote, Out& out) {
  if (!in_window(vote.sequence)) return;
  Slot& slot = log_[vote.sequence];
  slot.checkpoints.insert(vote.signer, vote);
  if (!slot.state) return;
  StableCheckpoint checkpoint = slot.state->checkpoint;
  for (const auto& [signer, known] : slot.checkpoints) {
    if (known.digest == checkpoint.digest) checkpoint.votes.push_back(known);
  }
  if (checkpoint.votes.size() >= committee_.quorum())
    stabilise({std::move(checkpoint), std::move(slot.state->snapshot)}, out);
}

void Replica::on(const State& state, Out& out) {
  if (state.checkpoint.sequence > stable()) stabilise(state, out);
}

void Replica::stabilise(State state, Out& out) {
  const Sequence sequence = state.checkpoint.sequence;
  out.emplace_back(Notify<Notice>{CheckpointStable{sequence, sequence > executed_}});
  adopt(std::move(state));
  compact(out);
  answer_executed(out);
  accept_reproposals(out);  // some may have been above the window
}

void Replica::adopt(State state) {
  stable_ = std::move(state);
  log_.erase(log_.begin(), log_.upper_bound(stable()));
  if (executed_ >= stable()) return;
  service_ = Service(stable_.snapshot);
  executed_ = stable();
}

}  // namespace built_in
}  // namespace lockstep::pbft
