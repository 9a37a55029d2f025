// What an operator or a scenario may choose about Raft. Defaults are the safe and usual ones.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/time.hpp"

namespace lockstep::raft {

struct Config {
  // Drawn uniformly anew for every wait (Raft, section 5.2); 0 < low <= high.
  Duration election_timeout_low = milliseconds(150);
  Duration election_timeout_high = milliseconds(300);
  Duration heartbeat = milliseconds(50);  // > 0, below election_timeout_low

  bool pre_vote = true;  // dissertation, section 9.6
  bool sticky = true;    // refuse votes while a leader is heard of: dissertation, section 4.2.3
  bool check_quorum =
      true;  // a leader that hears no majority for an election timeout steps down: section 6.2
  // A leader whose oldest write is not down after the longest election timeout steps down, and
  // nobody whose disk is as slow stands for election. With majorities of such disks nobody leads.
  bool check_disk = true;
  // Unsafe, for experiments: a leader does without the members that it has not heard for an
  // election timeout. Two leaders may then commit different entries, and the one that is deposed
  // stays behind for good.
  bool dynamic_quorum = false;

  std::uint32_t max_entries_per_message = 256;             // > 0
  std::uint64_t max_bytes_per_message = 256 * 1024;        // one larger entry still travels, alone
  std::uint32_t max_entries_in_flight = 4096;              // per follower, > 0
  std::uint64_t max_bytes_in_flight = 4 * 1024 * 1024;     // per follower
  std::uint64_t max_uncommitted_bytes = 64 * 1024 * 1024;  // a leader refuses proposals beyond it
  // A snapshot is due when so much was committed since the last one, or as much as that one has. An
  // eighth of it stays in the log, for members that are a little behind. 0: none is due.
  std::uint64_t snapshot_bytes = 32 * 1024 * 1024;

  // Reads by lease (raft_lease.cpp), where the log names the members. Safe while no voter's clock
  // gains more than the margin on its leader's within an election timeout.
  bool leases = false;
  std::uint32_t lease_margin_percent = 10;  // < 100

  // The voters change only at a Consent: other machines go by the same list (core/base/roster.hpp).
  bool asks_consent = false;

  friend bool operator==(const Config&, const Config&) = default;
};

// Why no server can run with these settings, or empty when it can.
[[nodiscard]] std::string flaw_in(const Config& config);

// How long a candidate waits for an answer before it asks again. An election timeout is many times
// what a vote takes (Raft, section 5.6), so a third of the shortest one says that something was
// lost.
[[nodiscard]] Duration patience_for_votes(const Config& config);

}  // namespace lockstep::raft
