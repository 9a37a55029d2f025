// A checkpoint: what still counts is written again, so that all records before it can go. None of
// its records changes what a start comes to, so half a checkpoint does no harm.
#include <utility>

#include "core/advanced_bully/advanced_bully.hpp"

namespace lockstep::advanced_bully {

void AdvancedBully::begin_checkpoint(Turn& turn) {
  if (checkpoint_) return;
  const RecordSeq first = persist(turn, trail_.snapshot());
  if (roster_.names_folders()) persist(turn, Listed{roster_, *moved_in_});
  if (vote_) persist(turn, Voted{*vote_});
  persist(turn, ruled_record());
  for (const quorum::Evidence& evidence : struck_) persist(turn, Struck{evidence});
  persist(turn, Weighed{ruled_.epoch, weights_});
  keep_history(turn);
  keep_hospital(turn);
  for (const Intent& intent : intents_.all()) persist(turn, Retained{pack(intent)});
  checkpoint_ = Checkpointing{first, written_, {}};
}

// The values, a piece for each sync. Earlier actions are among them by then, later ones have their
// records behind the first.
void AdvancedBully::continue_checkpoint(Turn& turn) {
  if (!checkpoint_ || durable_ < checkpoint_->latest) return;
  std::vector<fencing::Action> piece = resource_.piece(checkpoint_->key);
  if (piece.empty()) {
    released_ = checkpoint_->first;
    return checkpoint_.reset();
  }
  checkpoint_->key = piece.back().key + '\0';
  for (fencing::Action& action : piece)
    checkpoint_->latest = persist(turn, Retained{std::move(action)});
}

}  // namespace lockstep::advanced_bully
