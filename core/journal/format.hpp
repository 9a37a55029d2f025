// The records of a journal: the inputs of one node's state machine, with a digest of each step.
// net/journal writes them, sim/real/journal replays them, and docs/reference/journals.md gives
// the format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::journal {

inline constexpr std::string_view first_line = "lockstep journal 1\n";
inline constexpr std::string_view segment_suffix = ".journal";
inline constexpr std::string_view checkpoint_suffix = ".checkpoint";
// The most payload in one frame. A longer record continues in the next frame.
inline constexpr std::size_t frame_bytes = std::size_t{1} << 20;
inline constexpr std::size_t length_bytes = 4;  // before each record
// Header::protocol of the store in lockstepd.
inline constexpr std::string_view store_protocol = "lockstepd";

// The first record of every segment: what is needed to construct the same state machine.
struct Header {
  std::string protocol;
  NodeId node;
  std::uint64_t seed = 0;
  std::uint32_t wiped = 0;   // how often the node has lost its disk
  std::string setup = {};    // the scenario (sim::journal_setup), or the store's settings
  std::string cluster = {};  // equal in journals that belong together
  std::string build = {};    // the commit of the recording program
  // The writer sets these two.
  std::uint64_t first_segment = 0;  // of this process
  std::uint64_t steps_before = 0;   // in this process's earlier segments

  static constexpr std::string_view name = "header";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("protocol", self.protocol);
    visit("node", self.node);
    visit("seed", self.seed);
    visit("wiped", self.wiped);
    visit("setup", self.setup);
    visit("cluster", self.cluster);
    visit("build", self.build);
    visit("first_segment", self.first_segment);
    visit("steps_before", self.steps_before);
  }
};

// A message that left in a step. The step that receives it has the tag as its cause.
struct Sent {
  NodeId to;
  std::uint64_t tag = 0;

  static constexpr std::string_view name = "sent";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("to", self.to);
    visit("tag", self.tag);
  }
};

enum class Kind : std::uint8_t {
  step,
  failed,   // the state machine threw an exception, so there is no digest
  omitted,  // the event was too large for the journal
  stopped   // no step: the process closed its journal
};
constexpr std::string_view name_of(Kind kind) {
  constexpr std::string_view names[] = {"step", "failed", "omitted", "stopped"};
  return names[static_cast<std::size_t>(kind)];
}
constexpr std::size_t enumerator_count(Kind) { return 4; }

struct Step {
  Kind kind = Kind::step;
  std::int64_t wall_ns = 0;  // Unix time; the writer sets it
  Instant now;               // as passed to the state machine
  std::string event;         // wire encoding
  NodeId from;               // the sender, if a message caused the step
  std::uint64_t cause = 0;   // the tag of that message
  std::vector<Sent> sent;
  std::uint64_t digest = 0;  // of the effects

  static constexpr std::string_view name = "step";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("kind", self.kind);
    visit("wall_ns", self.wall_ns);
    visit("now", self.now);
    visit("event", self.event);
    visit("from", self.from);
    visit("cause", self.cause);
    visit("sent", self.sent);
    visit("digest", self.digest);
  }
};

// Returns a name such as "0000000007.journal".
[[nodiscard]] std::string file_name(std::uint64_t number, std::string_view suffix);
// The inverse of file_name(). Returns nothing for any other name.
[[nodiscard]] std::optional<std::uint64_t> file_number(std::string_view name,
                                                       std::string_view suffix);

// Appends the length of the record as four bytes, and then the record.
void append_record(const Header& header, std::string& out);
void append_record(const Step& step, std::string& out);

}  // namespace lockstep::journal
