// CutSource: one replica's side of a consistent cut (cut.hpp). It is not replicated state, and it
// serves one cut at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/groups/config.hpp"
#include "core/groups/shards.hpp"

namespace lockstep::groups {

class CutSource {
 public:
  struct Context {
    Instant now;
    const Config& config;
    NodeId self;
    raft::LogIndex applied;
    bool is_idle = false;  // the replica leads and has applied its whole log
  };

  // REQUIRES: for `resume`, a ReadIndex has confirmed that `applied` is as new as the call.
  [[nodiscard]] Outcome answer(const Context& context, CutCall call, Shards& shards);
  [[nodiscard]] bool is_paused() const { return open_ && !open_->is_confirmed; }
  // Ends a pause or a scan that its reader has abandoned.
  void expire(Instant now, Shards& shards);

  friend bool operator==(const CutSource&, const CutSource&) = default;

 private:
  struct Open {
    std::uint64_t cut = 0;
    Instant expires;
    std::optional<raft::LogIndex> index = {};  // none: the scan has not begun
    bool is_confirmed = false;
    std::vector<std::string> tables = {};  // unread parts, last one first
    std::uint64_t parts = 0;               // read so far
    std::string last_part = {};            // for a repeated call
    friend bool operator==(const Open&, const Open&) = default;

    void advance(Shards& shards, std::uint64_t bytes);
  };

  [[nodiscard]] Outcome pause(const Context& context, CutCall call, Shards& shards);
  void end(Shards& shards);

  std::optional<Open> open_;
};

}  // namespace lockstep::groups
