#include "core/kv/leases.hpp"

#include <algorithm>

namespace lockstep::kv {
namespace {

// A restart of all members takes so much of the count with it, at most.
constexpr Duration longest_between_ticks = seconds(1);
// A lease lasts longer by this part of its time to live, at most, until its count begins.
constexpr std::int64_t late_part = 16;

}  // namespace

const Lease* Leases::find(LeaseId id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() || found->second.ttl == Duration{} ? nullptr : &found->second;
}

std::vector<std::string> Leases::keys_of(LeaseId id, std::size_t most) const {
  std::vector<std::string> keys;
  for (auto next = keys_.lower_bound({id, {}});
       next != keys_.end() && next->first == id && keys.size() < most; ++next)
    keys.push_back(next->second);
  return keys;
}

bool Leases::has_keys(LeaseId id) const {
  const auto first = keys_.lower_bound({id, {}});
  return first != keys_.end() && first->first == id;
}

void Leases::bind(LeaseId id) {
  if (binds()) bound_.insert(id);
}

void Leases::save_bound(std::vector<Saved>& pieces) const {
  if (!binds()) return;
  constexpr std::size_t in_a_piece = 16;
  SavedBoundLeases piece;
  for (const LeaseId id : bound_) {
    if (piece.leases.size() == in_a_piece) pieces.emplace_back(std::exchange(piece, {}));
    piece.leases.push_back(id);
  }
  pieces.emplace_back(std::move(piece));
}

void Leases::restore(const SavedBoundLeases& saved) {
  begin_binding();
  bound_.insert(saved.leases.begin(), saved.leases.end());
}

bool Leases::add(LeaseId id, const Lease& lease) {
  if (!leases_.emplace(id, lease).second) return false;
  if (lease.ends) {
    counting_.emplace(*lease.ends, id);
  } else {
    renewed_.emplace(lease.ttl, id);
  }
  return true;
}

void Leases::renew(LeaseId id) {
  Lease lease = remove(id);
  lease.ends.reset();
  add(id, lease);
}

Lease Leases::remove(LeaseId id) {
  const Lease lease = leases_.at(id);
  leases_.erase(id);
  bound_.erase(id);
  if (lease.ends) {
    counting_.erase({*lease.ends, id});
  } else {
    renewed_.erase({lease.ttl, id});
  }
  return lease;
}

std::vector<LeaseId> Leases::tick(Duration time) {
  // The time that this tick brings may have passed before they were renewed.
  for (const auto& [ttl, id] : std::exchange(renewed_, {})) {
    const Duration ends = time + ttl;
    leases_.at(id).ends = ends;
    counting_.emplace(ends, id);
  }
  std::vector<LeaseId> over;
  for (auto next = counting_.begin(); next != counting_.end() && next->first <= time; ++next)
    over.push_back(next->second);
  return over;
}

std::optional<Duration> Leases::patience(Duration time) const {
  if (leases_.empty()) return std::nullopt;
  Duration wait = longest_between_ticks;
  if (!renewed_.empty()) wait = std::min(wait, renewed_.begin()->first / late_part);
  if (!counting_.empty()) wait = std::min(wait, counting_.begin()->first - time);
  return wait;
}

void Leases::save(std::vector<Saved>& pieces) const {
  for (const auto& [id, lease] : leases_) pieces.emplace_back(SavedLease{id, lease});
}

}  // namespace lockstep::kv
