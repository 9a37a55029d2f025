// What whole programs did in a run: their log lines, connections, syncs and lost writes.
//
// The events travel in TracedStep::news, one a line, so that a stored trace has them:
//   @5000000 n1 sync_began - 7 0 data/wal
// The fields are those of ProgramEvent, in order. Any later step may carry an event.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

struct ProgramEvent {
  enum class Kind : std::uint8_t {
    log,         // text: one line of stdout or stderr, any bytes, without its line break
    started,     // text: the command
    exited,      // the program ended on its own; text: "exited with status 1"
    connecting,  // `node` asks `peer` for a TCP connection; text: "port 2380"
    connected,   // the handshake of `id` ended
    closed,      // connection `id` ended in order
    broken,      // connection `id` failed; text: "refused", "reset" or "timed out"
    sync_began,  // text: the path in the node's folder
    sync_ended,  // of `id`; text: empty, or the error
    lost,        // a power failure undid changes; text: "data/wal: 3 writes, 412 bytes"
    disk_error,  // a call failed because of a disk fault; text: "write data/wal: disk full"
    stack        // text: one line of the stack of a crash
  };
  Instant at;   // by the simulator's clock
  NodeId node;  // a node or a client; for a connection, the end that opened it
  Kind kind = Kind::log;
  NodeId peer = {};
  std::uint64_t id = 0;  // pairs the events of one connection, or of one sync, of `node`
  Instant since = {};    // lost: when the earliest of the changes was made; 0 if not known
  std::string text = {};
};

// Appends one line. Colour codes are removed, other control characters and invalid UTF-8 are
// written as \xNN, and a very long text is cut.
void append_program_event(std::string& news, const ProgramEvent& event);

[[nodiscard]] inline bool holds_program_events(std::string_view news) {
  return news.starts_with('@');
}

// Sorted by time. Lines of another form are skipped.
[[nodiscard]] std::vector<ProgramEvent> read_program_events(const std::vector<TraceLine>& lines);

// The stacks of the node's crashes at that instant, with a line break after each line.
[[nodiscard]] std::string stacks_at(const std::vector<ProgramEvent>& events, NodeId node,
                                    Instant at);

}  // namespace lockstep::sim
