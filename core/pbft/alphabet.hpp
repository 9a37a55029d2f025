// The settings, requests, records, timers and notices of a PBFT replica.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "core/base/machine.hpp"
#include "core/pbft/messages.hpp"

namespace lockstep::pbft {
inline namespace built_in {

struct Config {
  // How long a request may wait. It doubles with every view that executes no request.
  Duration view_timeout = milliseconds(500);
  Duration max_view_timeout = seconds(60);       // >= view_timeout
  Duration status_interval = milliseconds(100);  // > 0
  std::uint64_t checkpoint_interval = 32;        // > 0, the same on every replica
  std::uint64_t requests_per_view = 0;           // then the primary changes; 0: no limit
  // Whether replicas may sign requests (Submit). A faulty replica can then write to the store.
  bool local_requests = false;
  std::uint32_t batch_size = 1;    // requests in a pre-prepare; 1 to quorum::max_batch_size
  std::uint32_t open_batches = 4;  // proposed but not executed, if batch_size > 1; > 0

  // The distance between the low and the high watermark.
  [[nodiscard]] std::uint64_t window() const { return 4 * checkpoint_interval; }
  friend bool operator==(const Config&, const Config&) = default;
};

// An operation from the replica's own operator. The replica signs it as a client would, and its
// reply alone is enough.
struct Submit {
  Operation operation;
  LOCKSTEP_FIELDS(Submit, operation);
};

// The timestamp of the latest Submit, which must not be used again after a restart.
struct UsedTimestamp {
  Timestamp timestamp;
  LOCKSTEP_FIELDS(UsedTimestamp, timestamp);
};

// A replica records the messages that it accepts or sends, as they are.
using Record = std::variant<PrePrepare, PreparedCertificate, CommitCertificate, ViewChange, NewView,
                            State, UsedTimestamp>;

LOCKSTEP_ENUM(Timer, view, status);

// The replica has executed this sequence number.
struct Decided {
  Sequence slot;
  std::optional<Request> value;
  LOCKSTEP_FIELDS(Decided, slot, value);
};

struct EnteredView {
  View view;
  NodeId primary;
  LOCKSTEP_FIELDS(EnteredView, view, primary);
};

struct CheckpointStable {
  Sequence sequence;
  bool transferred = false;  // the state came from another replica
  LOCKSTEP_FIELDS(CheckpointStable, sequence, transferred);
};

// A message or request that no correct sender produces.
struct Rejected {
  NodeId from;  // nobody: a client
  LOCKSTEP_FIELDS(Rejected, from);
};

using Notice = std::variant<Decided, EnteredView, CheckpointStable, Rejected>;

struct Alphabet {
  using Message = pbft::Message;
  using Request = std::variant<pbft::Request, Submit>;
  using Reply = pbft::Reply;
  using Record = pbft::Record;
  using Timer = pbft::Timer;
  using Notice = pbft::Notice;
};

}  // namespace built_in
}  // namespace lockstep::pbft

LOCKSTEP_DECLARE_SERIALISATION(lockstep::pbft::Record);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::pbft::Notice);
