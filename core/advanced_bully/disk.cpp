// A member whose disk is full or stalled cannot record what a leader does. It does not stand, tells
// its leader that it is `unable`, and hands over if it leads and knows a member that is able.
// It still renews leases, and a full disk still takes its votes.
#include "core/advanced_bully/advanced_bully.hpp"

namespace lockstep::advanced_bully {

void AdvancedBully::take_vitals(const Vitals& vitals) {
  vitals_ = vitals;
  disk_.set_full(vitals.disk_full || vitals.disk_latency >= disk_timeout(config_));
}

// At the end of every step. A disk that has failed is trusted again only after it has taken a
// record in time, or a very slow one would look healthy between two writes.
void AdvancedBully::tend_disk(Turn& turn) {
  if (!is_able(turn.now)) doubts_disk_ = true;
  if (!doubts_disk_) return;
  hand_over(turn);
  if (!disk_.is_full() && durable_ == written_ && !roster_.voters.empty()) keep_history(turn);
}

bool AdvancedBully::is_able(Instant now) const {
  return !doubts_disk_ && disk_.is_usable(now, disk_timeout(config_));
}

}  // namespace lockstep::advanced_bully
