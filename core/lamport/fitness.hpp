// Fitness: whether a member could complete posts as the leader, judged by its disk and by the
// members that answer it.
//
// The Bully election only asks who is alive. A member that is alive but unfit stands aside: it
// follows whoever leads, and the election takes it for dead.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/disk_watch.hpp"
#include "core/base/flat_map.hpp"
#include "core/base/roster.hpp"
#include "core/lamport/config.hpp"

namespace lockstep::lamport {

// Why a member stands aside. On probation it is fit, but has not been so for long enough.
enum class Obstacle : std::uint8_t { none, full_disk, slow_disk, no_majority, probation, behind };
constexpr std::string_view name_of(Obstacle obstacle) {
  switch (obstacle) {
    case Obstacle::none: return "none";
    case Obstacle::full_disk: return "full_disk";
    case Obstacle::slow_disk: return "slow_disk";
    case Obstacle::no_majority: return "no_majority";
    case Obstacle::probation: return "probation";
    case Obstacle::behind: return "behind";
  }
  return "?";
}

// How long a leader waits for a write, and for the answers of a majority.
[[nodiscard]] constexpr Duration disk_timeout(const Config& config) {
  return config.election.heartbeat_timeout * 2;
}
[[nodiscard]] constexpr Duration majority_timeout(const Config& config) {
  return config.election.heartbeat_timeout * 2 + config.sync * 4;
}

class Fitness {
 public:
  void wrote(Instant now, RecordSeq upto, std::uint64_t bytes) { disk_.wrote(now, upto, bytes); }
  void persisted(Instant now, const Config& config, RecordSeq upto);
  void set_full(bool is_full) { disk_.set_full(is_full); }
  // Call this regularly while some member leads. `is_needed`: this one does, and no majority with
  // good disks could do without it.
  void saw_leader(Instant now, bool is_needed);

  [[nodiscard]] bool is_full() const { return disk_.is_full(); }
  // A write is overdue, or the latest one was.
  [[nodiscard]] bool is_slow(Instant now, const Config& config) const;
  // The disk is slow, and passes only because nobody else led.
  [[nodiscard]] bool is_lenient() const { return leniency_ > 0; }
  // Only another write can show that the disk has recovered.
  [[nodiscard]] bool wants_trial_write() const { return was_slow_ && !is_full(); }

  // The member has sent something that it sends only to members which it hears.
  void answered(Instant now, NodeId member) { contacts_[member].answered = now; }
  void forget_answers();
  // The member has claimed to be the Bully's coordinator.
  void claimed(Instant now, NodeId member) { contacts_[member].claimed = now; }
  [[nodiscard]] bool claims(Instant now, NodeId member, Duration within) const;
  [[nodiscard]] bool has_answered(Instant now, NodeId member, Duration within) const;
  void note_disk(NodeId member, bool is_bad) { contacts_[member].has_bad_disk = is_bad; }
  [[nodiscard]] bool can_store(Instant now, NodeId member, Duration within) const;
  // A member with a bad disk counts only if no other leader could do without it.
  [[nodiscard]] bool has_majority(Instant now, const Seats& voters, NodeId self,
                                  Duration within) const;

  [[nodiscard]] Obstacle obstacle() const { return obstacle_; }
  [[nodiscard]] bool stands_aside() const { return obstacle_ != Obstacle::none; }
  // Each failure as the leader doubles the next probation.
  void step_aside(Instant now, const Config& config, Obstacle obstacle, bool was_leader);
  // Of a member that stands aside: records what hinders it now, and returns whether its probation
  // is over. The probation is short if nobody else leads.
  bool serve_probation(Instant now, const Config& config, Obstacle obstacle, bool has_leader);
  void stand(Instant now);

  friend bool operator==(const Fitness&, const Fitness&) = default;

 private:
  struct Contact {
    std::optional<Instant> answered, claimed;
    bool has_bad_disk = false;
    friend bool operator==(const Contact&, const Contact&) = default;
  };

  DiskWatch disk_;
  bool was_slow_ = false;
  std::uint32_t leniency_ = 0;  // doublings of the disk's timeout
  std::optional<Instant> led_;  // when a leader was last known, or else the first write ended
  FlatMap<NodeId, Contact> contacts_;
  Obstacle obstacle_ = Obstacle::none;
  Instant hindered_;  // latest
  Instant stood_;     // when it last returned to the election
  std::uint32_t failures_ = 0;
};

}  // namespace lockstep::lamport
