#include "core/leadership/store_contact.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

#include "core/leadership/token_agent.hpp"

namespace lockstep::leadership {
namespace {

constexpr int store_elections = 5;  // that may fail before a member counts as cut off
constexpr int questions = 5;        // within one timeout

}  // namespace

StoreView view_of(const raft::Raft& store, bool may_act) {
  return {.self = store.self(),
          .leader = store.leader(),
          .durable = store.durable_index(),
          .last = store.log().last_index(),
          .is_elected = may_act && store_guards(store)};
}

Vitals for_election(Vitals measured, bool is_hindered) {
  measured.disk_latency = Duration(is_hindered ? std::numeric_limits<std::int64_t>::max() : 0);
  return measured;
}

StoreContact::StoreContact(const raft::Config& store, const advanced_bully::Config& election)
    : timeout_(std::max(store.election_timeout_high * store_elections, disk_timeout(election))),
      needs_store_(election.mode == quorum::Mode::majority ||
                   election.mode == quorum::Mode::byzantine) {}

bool StoreContact::look(Instant now, const StoreView& store) {
  look_at_disk(now, store);
  const bool matters = needs_store_ && (store.is_elected || is_cut_off_);
  if (!matters || store.leader == store.self) {
    answered(now);
    return false;
  }
  is_cut_off_ = now >= confirmed_ + timeout_;
  if (store.leader == nobody || now < std::max(asked_, confirmed_) + timeout_ / questions)
    return false;
  asked_ = now;
  return true;
}

void StoreContact::answered(Instant now) {
  confirmed_ = now;
  is_cut_off_ = false;
}

void StoreContact::look_at_disk(Instant now, const StoreView& store) {
  const bool has_moved = std::exchange(durable_, store.durable) != store.durable;
  if (store.durable >= store.last)
    waits_since_.reset();
  else if (has_moved || !waits_since_)
    waits_since_ = now;
  is_stalled_ = waits_since_ && now >= *waits_since_ + timeout_;
}

}  // namespace lockstep::leadership
