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

// Members with bad disks keep this leader's lease alive, but its writes need members that it does
// not hear. Another leader may reach them.
bool AdvancedBully::is_cut_from_good_disks(Instant now) const {
  std::vector<NodeId> reached, possible;
  for (const quorum::Member& member : lists_.table().members) {
    const Report* report = std::get<Leading>(role_).reports.find(member.node);
    const bool is_heard = report != nullptr && now < report->heard + config_.election_timeout;
    if (is_heard && report->score == unable) continue;
    possible.push_back(member.node);
    if (is_heard || member.node == self()) reached.push_back(member.node);
  }
  return possible.size() < lists_.table().members.size() &&
         !lists_.is_quorum(reached, ruling_->struck) && lists_.is_quorum(possible, ruling_->struck);
}

}  // namespace lockstep::advanced_bully
