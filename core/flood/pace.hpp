// Pace: the chunks that a peer has asked of one source, for all of its fetches together.
//
// The window follows the measured round trip, as in TCP Vegas (Brakmo and Peterson, 1995), so that
// few chunks wait on the link. A request times out only after a time without progress. The timeout
// follows the round trip as well, and doubles whenever the source falls silent (Karn and Partridge,
// 1987). A chunk that arrives after its timeout is still expected.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/time.hpp"
#include "core/flood/config.hpp"
#include "core/flood/types.hpp"

namespace lockstep::flood {

class Pace {
 public:
  struct Asked {
    FileId file;
    std::uint32_t number = 0;
    Instant at;
    Instant since;            // the timeout counts from here
    std::uint32_t depth = 0;  // chunks in flight at that time, including this one
    bool overdue = false;     // it has timed out and takes no room in the window
    bool measures = true;     // its arrival gives a round trip; not so if it was asked twice
    bool overtaken = false;   // a chunk that was asked later has arrived
    friend bool operator==(const Asked&, const Asked&) = default;
  };
  struct Late {
    std::vector<Asked> chunks;
    bool is_silence = false;  // otherwise single chunks were lost
  };
  // The longest timeout is this multiple of TransferConfig::chunk_timeout.
  static constexpr std::int64_t longest_timeout = 32;

  Pace() = default;
  explicit Pace(const TransferConfig& config);

  [[nodiscard]] std::uint32_t window() const { return window_; }
  [[nodiscard]] bool has_room() const { return in_flight() < window_; }
  // Nothing has arrived since the last timeout.
  [[nodiscard]] bool is_silent() const { return is_silent_; }
  [[nodiscard]] bool expects(const FileId& file, std::uint32_t number) const;
  // For a small answer, which may wait behind the chunks in flight.
  [[nodiscard]] Duration usual_timeout() const;
  // For a chunk or a part of a manifest.
  [[nodiscard]] Duration timeout() const;
  [[nodiscard]] std::optional<Instant> due() const;

  void asked(Instant now, const FileId& file, std::uint32_t number);
  // Returns the overdue chunks that turn out to be on their way, and are in flight again.
  // `is_full`: the chunk has the full size. REQUIRES: expects(file, number).
  std::vector<Asked> arrived(Instant now, const FileId& file, std::uint32_t number, bool is_full);
  // The source does not have the chunk.
  void refused(const FileId& file, std::uint32_t number);
  [[nodiscard]] Late take_late(Instant now);
  // Doubles the timeout.
  void back_off();
  // The time until now says nothing about the source, because this peer took no chunks.
  void resume(Instant now);
  void forget(const FileId& file);

  friend bool operator==(const Pace&, const Pace&) = default;

 private:
  [[nodiscard]] std::uint32_t in_flight() const;
  void measure(Duration round_trip, std::uint32_t depth);

  std::vector<Asked> asked_;  // oldest first
  Duration least_timeout_;
  Duration unloaded_;  // the round trip of a chunk that waits behind no other; 0: not known
  Duration slowest_;   // of the latest round trips
  std::uint32_t window_ = 1, largest_window_ = 1;
  std::uint32_t doublings_ = 0;  // of the timeout
  bool is_silent_ = false;
};

}  // namespace lockstep::flood
