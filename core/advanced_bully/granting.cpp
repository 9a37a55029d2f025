// One lease at a time: the members' half of core/fencing/lease.hpp.
//
// Who has granted a round grants nobody else one, itself included, until that lease is out by its
// own clock or was given back. Two quorums share an honest member, so no two leases overlap. It
// votes and follows meanwhile: the election takes none of the time that is waited.
//
// Rounds are not written down. The record Ruled names a leader only once no other holds a grant of
// this node, and nothing is granted before that is durable; so a start knows whom to wait for, and
// can go on renewing that one's lease at once.
#include <algorithm>
#include <utility>

#include "core/advanced_bully/advanced_bully.hpp"

namespace lockstep::advanced_bully {

Duration AdvancedBully::longest_lease() const {
  return std::max(config_.lease.length, config_.older_lease);
}

// To another than the newest leader; nothing: it is free.
std::optional<Instant> AdvancedBully::bound_until(Instant now) const {
  if (!grant_ || grant_->to.leader == ruled_.leader) return std::nullopt;
  const Instant until = grant_->at + longest_lease();
  return now < until ? std::optional(until) : std::nullopt;
}

Instant AdvancedBully::or_when_free(Instant now, Instant alarm) const {
  return std::min(alarm, bound_until(now).value_or(alarm));
}

Ruled AdvancedBully::ruled_record() const {
  return {ruled_.epoch, backing_ ? ruled_.leader : nobody};
}

// Its own lease has ended with its last life.
void AdvancedBully::recall_grant() {
  if (ruled_.leader != nobody) backing_ = RecordSeq();
  if (ruled_.epoch != Epoch() && ruled_.leader != self()) grant_ = Grant{ruled_, started_};
}

// REQUIRES: it does not lead.
void AdvancedBully::take_ruler(Turn& turn, Ruled ruled) {
  if (is_moving()) {  // a quorum has waited for them
    peers_.forget_grants();
    grant_.reset();
  }
  if (ruled_.leader == self() && ruled.leader != self() && !office_.resigned)
    send_to_others(turn, Resigned{ruled_.epoch, nobody});
  ruled_ = ruled;
  backing_ = bound_until(turn.now) ? std::nullopt : std::optional(written_.next());
  persist(turn, ruled_record());
}

// At the end of every step.
void AdvancedBully::grant_when_free(Turn& turn) {
  if (leader() == nobody) return;
  if (!backing_) {
    if (bound_until(turn.now)) return;
    backing_ = persist(turn, ruled_);
    if (role() == RoleName::coordinator) renew(turn, newest_round_, self());
  }
  auto* following = std::get_if<Following>(&role_);
  if (following == nullptr || !following->withheld || durable_ < *backing_) return;
  grant_ = Grant{ruled_, office_.heard};
  peers_[ruled_.leader].granted = turn.now;
  send(turn, ruled_.leader, *std::exchange(following->withheld, std::nullopt));
}

void AdvancedBully::take_back(NodeId from, Epoch epoch) {
  if (grant_ && grant_->to.leader == from && grant_->to.epoch <= epoch) grant_.reset();
}

}  // namespace lockstep::advanced_bully
