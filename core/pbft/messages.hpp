// The messages of PBFT (Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999).
// A struct with `signer` and `signature` is signed as core/quorum/committee.hpp describes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/fields.hpp"
#include "core/base/hash.hpp"
#include "core/kv/operation.hpp"
#include "core/pbft/shared_vector.hpp"
#include "core/quorum/signature.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::pbft {
inline namespace built_in {

using View = Strong<struct ViewTag>;            // from 0
using Sequence = Strong<struct SequenceTag>;    // from 1
using Timestamp = Strong<struct TimestampTag>;  // see core/quorum/request_schedule.hpp
using quorum::Signature;

using SingleOperation = std::variant<kv::Put, kv::Get, kv::Delete, kv::Append, kv::CompareAndSet>;

// A client's Request within a batch. It is a type of its own, so that batches cannot be nested.
struct BatchedRequest {
  Timestamp timestamp;
  SingleOperation operation;
  NodeId client;
  Signature signature;  // of the Request
  LOCKSTEP_FIELDS(BatchedRequest, timestamp, operation, client, signature);
};

// The primary orders a batch as the operation of one Request, which has no timestamp and no signer.
// No client may send a batch.
struct Batch {
  std::vector<BatchedRequest> requests;
  LOCKSTEP_FIELDS(Batch, requests);
};

using Operation = std::variant<kv::Put, kv::Get, kv::Delete, kv::Append, kv::CompareAndSet, Batch>;
using Result = std::variant<kv::Done, kv::Found, kv::Missing, kv::Swapped, kv::NotSwapped>;

// Converts between variants of operations or results. REQUIRES: Narrow has the alternative.
template <class Narrow>
[[nodiscard]] Narrow narrow(const auto& wide) {
  return std::visit(
      []<class T>([[maybe_unused]] const T& one) -> Narrow {
        if constexpr (std::is_convertible_v<T, Narrow>) return one;
        check_failed(__FILE__, __LINE__, "PBFT uses only the store's plain operations");
      },
      wide);
}

struct Request {
  Timestamp timestamp;
  Operation operation;
  NodeId signer = {};  // the client
  Signature signature = {};
  LOCKSTEP_FIELDS(Request, timestamp, operation, signer, signature);
};

struct Reply {
  NodeId client;
  Timestamp timestamp;
  Result result;
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Reply, client, timestamp, result, signer, signature);
};

// The normal case.

struct PrePrepare {
  View view;
  Sequence sequence;
  Hash digest;                     // of the request
  std::optional<Request> request;  // none: the null request, which fills a gap
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(PrePrepare, view, sequence, digest, request, signer, signature);
};

struct Prepare {
  View view;
  Sequence sequence;
  Hash digest;
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Prepare, view, sequence, digest, signer, signature);
};

struct Commit {
  View view;
  Sequence sequence;
  Hash digest;
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Commit, view, sequence, digest, signer, signature);
};

// Every list of votes is sorted by signer.
struct PreparedCertificate {
  PrePrepare pre_prepare;
  std::vector<Prepare> prepares;  // together with the primary, a quorum
  LOCKSTEP_FIELDS(PreparedCertificate, pre_prepare, prepares);
};

struct CommitCertificate {
  PrePrepare pre_prepare;
  std::vector<Commit> commits;  // a quorum
  LOCKSTEP_FIELDS(CommitCertificate, pre_prepare, commits);
};

// Checkpoints.

struct Checkpoint {
  Sequence sequence;
  Hash digest;  // of the Snapshot after that sequence number
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Checkpoint, sequence, digest, signer, signature);
};

// The default value stands for the empty store, and needs no votes.
struct StableCheckpoint {
  Sequence sequence;
  Hash digest;
  std::vector<Checkpoint> votes;  // a quorum
  LOCKSTEP_FIELDS(StableCheckpoint, sequence, digest, votes);
};

struct LastReply {
  NodeId client;
  Timestamp timestamp;
  Result result;
  LOCKSTEP_FIELDS(LastReply, client, timestamp, result);
};

struct Snapshot {
  std::vector<kv::Put> values;     // sorted by key
  std::vector<LastReply> replies;  // sorted by client and lane
  LOCKSTEP_FIELDS(Snapshot, values, replies);
};

// View changes. A NewView holds about n^2/2 votes for each prepared request and goes to n replicas,
// so its copies share their memory.

struct ViewChange {
  View view;  // the view to enter
  StableCheckpoint checkpoint;
  SharedVector<PreparedCertificate> prepared;  // above the checkpoint, sorted by sequence number
  NodeId signer = {};
  Signature signature = {};
  static constexpr std::string_view name = "view_change";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("view", self.view);
    visit("checkpoint", self.checkpoint);
    visit("prepared", self.prepared.items());
    visit("signer", self.signer);
    visit("signature", self.signature);
  }
  friend bool operator==(const ViewChange&, const ViewChange&) = default;
  // A trace shows only the number of certificates if they hold many votes.
  friend void say(text::Line& line, const ViewChange& change);
};

struct NewView {
  View view;
  SharedVector<ViewChange> view_changes;  // a quorum
  std::vector<PrePrepare> pre_prepares;   // the signed result of reproposals()
  NodeId signer = {};
  Signature signature = {};
  static constexpr std::string_view name = "new_view";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("view", self.view);
    visit("view_changes", self.view_changes.items());
    visit("pre_prepares", self.pre_prepares);
    visit("signer", self.signer);
    visit("signature", self.signature);
  }
  friend bool operator==(const NewView&, const NewView&) = default;
};

// Retransmission and state transfer.

// Asks the receiver for everything that the signer lacks.
struct Status {
  View view;
  bool changing_view = false;
  Sequence executed;
  Sequence stable;
  bool is_answer = false;  // to a Status; it is not answered with another one
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Status, view, changing_view, executed, stable, is_answer, signer, signature);
};

struct State {
  StableCheckpoint checkpoint;
  Snapshot snapshot;
  LOCKSTEP_FIELDS(State, checkpoint, snapshot);
};

using Message = std::variant<Request, PrePrepare, Prepare, Commit, Checkpoint, ViewChange, NewView,
                             Status, CommitCertificate, State>;

}  // namespace built_in
}  // namespace lockstep::pbft

LOCKSTEP_DECLARE_SERIALISATION(lockstep::pbft::Operation);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::pbft::Result);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::pbft::Message);
