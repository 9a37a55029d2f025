#include "net/storage/usage.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::net::storage {

std::uint64_t Usage::Stretch::needed_bytes(const Firsts& firsts) const {
  std::uint64_t sum = 0;
  for (const auto& [machine, share] : shares) {
    const std::uint64_t* const from = firsts.find(machine);
    if (from == nullptr || *from <= share.highest) sum += share.bytes;
  }
  return sum;
}

void Usage::add(const RecordIndex::Frame& frame) {
  if (std::exchange(closed_, false) || stretches_.empty() ||
      stretches_.back().bytes >= stretch_bytes_)
    stretches_.push_back({frame.number, frame.number, position_, 0, {}});
  Stretch& stretch = stretches_.back();
  ++stretch.end;
  stretch.bytes += frame.bytes;
  position_ += frame.bytes;
  if (frame.machine == log_itself) return;
  Stretch::Share& share = stretch.shares[frame.machine];
  share = {std::max(share.highest, frame.own_number), share.bytes + frame.bytes};
  bytes_[frame.machine] += frame.bytes;
}

void Usage::pop() {
  for (const auto& [machine, share] : stretches_.front().shares) bytes_[machine] -= share.bytes;
  stretches_.pop_front();
}

std::uint64_t Usage::bytes_of(MachineId machine) const {
  const std::uint64_t* const bytes = bytes_.find(machine);
  return bytes == nullptr ? 0 : *bytes;
}

std::uint64_t Usage::bytes_beside(MachineId machine) const {
  std::uint64_t sum = 0;
  for (const auto& [other, bytes] : bytes_) sum += other == machine ? 0 : bytes;
  return sum;
}

Usage::Plan Usage::plan(const Firsts& firsts, std::int64_t worth) const {
  Plan best, here;
  std::int64_t gain = 0, most = 0;
  for (const Stretch& stretch : stretches_) {
    const std::uint64_t needed = stretch.needed_bytes(firsts);
    here = {stretch.end, here.copied_bytes + needed};
    gain += static_cast<std::int64_t>(stretch.bytes - needed) * worth -
            static_cast<std::int64_t>(needed);
    if (gain > most) best = here;
    most = std::max(most, gain);
  }
  return best;
}

}  // namespace lockstep::net::storage
