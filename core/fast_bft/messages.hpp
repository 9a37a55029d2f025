// The messages and notices of single-slot consensus with a fast path.
#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "core/base/fields.hpp"
#include "core/base/machine.hpp"
#include "core/quorum/signature.hpp"

namespace lockstep::fast_bft {
inline namespace built_in {

using View = std::uint64_t;  // starts at 1
using Value = std::uint32_t;

// A value in a view. View 0 means that there is none.
struct Ballot {
  View view = 0;
  Value value = 0;
  LOCKSTEP_FIELDS(Ballot, view, value);
};

// The answer to a proposal, or with `confirms` the answer to a commit certificate.
struct Vote {
  Ballot ballot;
  bool confirms = false;
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Vote, ballot, confirms, signer, signature);
};

// Zyzzyva's commit certificate and FaB's commit proof: n - f votes, in ascending order of signers.
struct Certificate {
  Ballot ballot;
  std::vector<Vote> votes;
  LOCKSTEP_FIELDS(Certificate, ballot, votes);
};

// The votes of all n replicas, or the confirmations of n - f.
struct Decision {
  Ballot ballot;
  std::vector<Vote> votes;
  LOCKSTEP_FIELDS(Decision, ballot, votes);
};

// Sent to the leader of a new view.
struct Status {
  View view = 0;
  Ballot last_vote;
  Certificate certificate;  // the highest that the signer has received
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Status, view, last_vote, certificate, signer, signature);
};

struct Proposal {
  Ballot ballot;
  std::vector<Status> statuses;  // n - f, in ascending order of signers; none in view 1
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Proposal, ballot, statuses, signer, signature);
};

using Message = std::variant<Proposal, Vote, Certificate, Decision, Status>;

struct Proposed {
  Value value = 0;
  LOCKSTEP_FIELDS(Proposed, value);
};
struct Decided {
  Value value = 0;
  bool fast = false;
  LOCKSTEP_FIELDS(Decided, value, fast);
};
// The leader has n - f statuses, but the selection rule allows no value.
struct Stuck {
  View view = 0;
  LOCKSTEP_FIELDS(Stuck, view);
};
using Notice = std::variant<Proposed, Decided, Stuck>;

LOCKSTEP_ENUM(Timer, view, slow_path);

struct Alphabet {
  using Message = fast_bft::Message;
  using Request = Nothing;
  using Reply = Nothing;
  using Record = Nothing;
  using Timer = fast_bft::Timer;
  using Notice = fast_bft::Notice;
};

}  // namespace built_in
}  // namespace lockstep::fast_bft
