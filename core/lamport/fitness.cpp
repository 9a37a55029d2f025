#include "core/lamport/fitness.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::lamport {
namespace {

constexpr std::uint32_t most_leniency = 6, most_failures = 7;

Duration doubled(Duration duration, std::uint32_t times) {
  return duration * (std::int64_t{1} << times);
}

}  // namespace

// If a whole election passes without a leader, the other disks may be as slow as this one. A slow
// leader is better than none, so the timeout grows until a write meets it.
void Fitness::persisted(Instant now, const Config& config, RecordSeq upto) {
  const bully::Config& bully = config.election;
  const Duration election =
      bully.heartbeat_timeout + bully.answer_timeout + bully.coordinator_timeout;
  was_slow_ = disk_.is_stalled(now, doubled(disk_timeout(config), leniency_));
  if (!led_) led_ = now;
  if (was_slow_ && now - *led_ >= election) leniency_ = std::min(leniency_ + 1, most_leniency);
  if (!disk_.is_stalled(now, disk_timeout(config))) leniency_ = 0;
  disk_.persisted(upto);
}

void Fitness::saw_leader(Instant now, bool is_needed) {
  led_ = now;
  if (!is_needed && std::exchange(leniency_, 0) > 0) was_slow_ = true;
}

bool Fitness::is_slow(Instant now, const Config& config) const {
  return was_slow_ || disk_.is_stalled(now, doubled(disk_timeout(config), leniency_));
}

void Fitness::forget_answers() {
  for (auto& [member, contact] : contacts_) contact.answered.reset();
}

bool Fitness::claims(Instant now, NodeId member, Duration within) const {
  const Contact* const contact = contacts_.find(member);
  return contact != nullptr && contact->claimed && now - *contact->claimed < within;
}

bool Fitness::has_answered(Instant now, NodeId member, Duration within) const {
  const Contact* const contact = contacts_.find(member);
  return contact != nullptr && contact->answered && now - *contact->answered < within;
}

bool Fitness::can_store(Instant now, NodeId member, Duration within) const {
  return has_answered(now, member, within) && !contacts_.find(member)->has_bad_disk;
}

bool Fitness::has_majority(Instant now, const Seats& voters, NodeId self, Duration within) const {
  std::size_t good = 0;
  std::size_t bad = 0;
  for (const Seat& voter : voters) {
    if (voter.node == self || can_store(now, voter.node, within)) {
      ++good;
    } else if (has_answered(now, voter.node, within)) {
      ++bad;
    }
  }
  const std::size_t half = voters.size() / 2;
  const bool needs_bad_disks = is_lenient() || voters.size() - bad <= half;
  return good + (needs_bad_disks ? bad : 0) > half;
}

void Fitness::step_aside(Instant now, const Config& config, Obstacle obstacle, bool was_leader) {
  if (now - stood_ >= doubled(config.election.heartbeat_timeout, most_failures)) failures_ = 0;
  if (was_leader) failures_ = std::min(failures_ + 1, most_failures);
  obstacle_ = obstacle;
  hindered_ = now;
}

// Even without a leader it waits for two heartbeats: an answer can arrive before the leader's.
bool Fitness::serve_probation(Instant now, const Config& config, Obstacle obstacle,
                              bool has_leader) {
  obstacle_ = obstacle == Obstacle::none ? Obstacle::probation : obstacle;
  if (obstacle != Obstacle::none) hindered_ = now;
  return now - hindered_ >= (has_leader ? doubled(config.election.heartbeat_timeout, failures_)
                                        : config.election.heartbeat * 2);
}

void Fitness::stand(Instant now) {
  if (std::exchange(obstacle_, Obstacle::none) != Obstacle::none) stood_ = now;
}

}  // namespace lockstep::lamport
