// EntrySpans: what became of a traced write's log entry at this member. It only looks on.
//
// Which entry a write has is known when it is answered, so the instants of all recent entries are
// kept, and spans are made afterwards. An entry that came more than `memory` ago has none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "node/telemetry/span.hpp"

namespace lockstep::node {

// Indexes of a member's log.
struct LogMarks {
  std::uint64_t last = 0, durable = 0, commit = 0;
  bool leads = false;
  std::vector<std::pair<NodeId, std::uint64_t>> matches = {};  // of the others, at a leader
};

class EntrySpans {
 public:
  static constexpr Duration memory = seconds(20), patience = seconds(5);
  static constexpr std::size_t most_waiting = 4096;

  void look(Instant now, const LogMarks& log);
  // False: too many wait already.
  [[nodiscard]] bool follow(Instant now, TraceContext parent, std::uint64_t index);
  // `append` at every member; `commit`, and `replicate` for each other member, at a leader. Those
  // of one entry come together: when all have ended, or after `patience` as errors. They have no
  // ids yet.
  [[nodiscard]] std::vector<Span> take(Instant now);

 private:
  // When an index, which may fall back, came to each of its values.
  class Climb {
   public:
    void look(Instant now, std::uint64_t index);
    [[nodiscard]] bool has(std::uint64_t index) const;
    [[nodiscard]] std::optional<Instant> when(std::uint64_t index) const;

   private:
    std::deque<std::pair<std::uint64_t, Instant>> steps_;  // the first tells only where it began
  };
  struct Waiting {
    TraceContext parent;
    std::uint64_t index = 0;
    Instant until;
  };

  [[nodiscard]] bool is_through(std::uint64_t index) const;
  void add_spans(Instant now, const Waiting& entry, std::vector<Span>& spans) const;

  Climb last_, durable_, commit_;
  bool leads_ = false;
  std::map<NodeId, Climb> matches_;
  std::deque<Waiting> waiting_;
};

}  // namespace lockstep::node
