// Merges the journals of several nodes into one sequence in which every message is sent before it
// is received.
//
// Steps are ordered by wall-clock time. When a message seems to arrive before it was sent, the
// receiver's clock is set forward from then on (Lamport, 1978, "Physical Clocks").
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_map>
#include <vector>

#include "sim/real/journal/reader.hpp"

namespace lockstep::sim {

struct MergedStep {
  journal::Step step;                       // its wall_ns is corrected and never decreases
  std::size_t journal = 0;                  // an index into the journals
  const JournalSegment* segment = nullptr;  // that holds the step
  std::uint64_t number = 0;                 // within its process, from 1
  bool ends_process = false;                // no later step of this process is recorded
  std::uint64_t first_sent = 0;             // its messages have consecutive ids from this one
  std::uint64_t message = 0;                // the id of the received message; 0: none is known
};

class JournalMerge {
 public:
  // The journals must outlive this object. `unique_tags`: no two messages share a tag.
  JournalMerge(const std::vector<NodeJournal>& journals, bool unique_tags);

  [[nodiscard]] std::optional<MergedStep> next();

  // The total by which the clock of this journal's node was set forward.
  [[nodiscard]] Duration correction(std::size_t journal) const {
    return Duration(streams_[journal].offset);
  }

 private:
  struct Stream {
    const NodeJournal* journal = nullptr;
    std::size_t opened = 0;  // segments
    std::optional<JournalFileReader> reader;
    std::uint64_t number = 0;        // of the step that was read last
    std::int64_t latest_ns = 0;      // its time
    std::int64_t set_back = 0;       // by how much the node's clock has jumped back
    std::int64_t offset = 0;         // the correction from messages
    std::deque<MergedStep> pending;  // read but not returned; empty only at the end
    std::size_t pending_bytes = 0;
    std::size_t indexed = 0;  // the sends of this many pending steps are in `sends`
    std::unordered_map<std::uint64_t, const MergedStep*> sends;
    // From when on a message of this node was surely sent within its recorded steps.
    std::optional<std::int64_t> covered_from;
  };
  // The ids of the messages with one sender, receiver and tag.
  struct Copies {
    std::uint64_t latest = 0;
    bool received = false;
    std::vector<std::uint64_t> earlier;  // not received yet
  };

  static bool read_step(Stream& stream);
  [[nodiscard]] bool postpone(Stream& receiver);
  [[nodiscard]] static const MergedStep* find_send(Stream& sender, std::uint64_t key);
  [[nodiscard]] Copies* find_sent(std::uint64_t key);
  [[nodiscard]] MergedStep take(Stream& stream);
  void match_messages(NodeId node, MergedStep& merged);

  bool unique_tags_;
  std::vector<Stream> streams_;
  std::unordered_map<std::uint64_t, Copies> sent_, sent_earlier_;
  std::uint64_t last_id_ = 0;
};

}  // namespace lockstep::sim
