// Bracha's reliable broadcast (Asynchronous Byzantine Agreement Protocols, 1987, section 2).
//
// With at most f of 3f + 1 nodes faulty, either all honest nodes deliver the same value for a
// broadcast or none delivers any. If the sender is honest, they deliver its value. Links must not
// lose messages, and nothing is durable, so a node that crashes counts as faulty.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <variant>

#include "core/base/fields.hpp"
#include "core/base/flat_map.hpp"
#include "core/base/machine.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::bracha {
inline namespace built_in {

// Identifies a broadcast.
struct Slot {
  NodeId sender;
  std::uint32_t sequence = 0;  // counts the sender's broadcasts from 1
  LOCKSTEP_FIELDS(Slot, sender, sequence);
  friend auto operator<=>(const Slot&, const Slot&) = default;
};

// The paper assumes authenticated links. Signatures provide them here.
struct Statement {
  Slot slot;
  std::string value;
  NodeId signer = {};
  quorum::Signature signature = {};
  friend bool operator==(const Statement&, const Statement&) = default;
};
struct Initial : Statement {
  LOCKSTEP_FIELDS(Initial, slot, value, signer, signature);
};
struct Echo : Statement {
  LOCKSTEP_FIELDS(Echo, slot, value, signer, signature);
};
struct Ready : Statement {
  LOCKSTEP_FIELDS(Ready, slot, value, signer, signature);
};
using Message = std::variant<Initial, Echo, Ready>;

struct Broadcast {
  std::string value;
  LOCKSTEP_FIELDS(Broadcast, value);
};

struct Proposed {
  Slot slot;
  std::string value;
  LOCKSTEP_FIELDS(Proposed, slot, value);
};
struct Delivered {
  Slot slot;
  std::string value;
  NodeId proposer;
  LOCKSTEP_FIELDS(Delivered, slot, value, proposer);
};

class Bracha {
  struct Tally {
    FlatMap<NodeId, std::string> echoes, readies;  // the first value from each node
    bool delivered = false;
    LOCKSTEP_FIELDS(Tally, echoes, readies, delivered);
  };

  quorum::Committee committee_;
  std::uint32_t broadcasts_ = 0, deliveries_ = 0;
  std::map<Slot, Tally> tallies_;

 public:
  struct Alphabet {
    using Message = bracha::Message;
    using Request = Broadcast;
    using Notice = std::variant<Proposed, Delivered>;
    using Reply = Nothing;
    using Record = Nothing;
    using Timer = Nothing;
  };

  explicit Bracha(quorum::Committee committee) : committee_(std::move(committee)) {}
  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);
  LOCKSTEP_FIELDS(Bracha, broadcasts_, deliveries_, tallies_);

 private:
  void handle(const Initial& initial, Effects<Alphabet>& out);
  void handle(const Echo& echo, Effects<Alphabet>& out);
  void handle(const Ready& ready, Effects<Alphabet>& out);
  void become_ready(const Statement& statement, Effects<Alphabet>& out);
  template <class T>
  void send_to_all(const T& message, Effects<Alphabet>& out);
};

}  // namespace built_in
}  // namespace lockstep::bracha
