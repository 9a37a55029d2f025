// What a protocol declares so that the simulator can attack it with Byzantine nodes and check it
// (docs/reference/byzantine.md).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/quorum/signature.hpp"
#include "sim/base/payload.hpp"
#include "sim/scenario/byzantine_position.hpp"
#include "sim/scenario/message_format.hpp"

namespace lockstep::byzantine {

using hosted::Payload;

// The only secret keys that the adversary has.
class CorruptedKeys {
 public:
  void add(const quorum::Keyring& keyring) { keys_.emplace(keyring.self, keyring); }
  // Null for an honest node.
  [[nodiscard]] const quorum::Keyring* of(NodeId node) const {
    const auto found = keys_.find(node);
    return found == keys_.end() ? nullptr : &found->second;
  }

 private:
  std::map<NodeId, quorum::Keyring> keys_;
};

// What the honest nodes that are running must achieve after the last fault.
enum class Progress : std::uint8_t {
  continuous,  // each decides a further slot
  once,        // each has decided
  broadcast,   // each has decided every honest proposal, and every slot that another one decided
  clients,     // a client's operation succeeds, or no client waits
  none
};

// Signs a changed message again. Returns false if it is not a well-formed message of the protocol.
using Resign = std::function<bool(Payload&, const CorruptedKeys&)>;

struct Declaration {
  std::function<std::uint32_t(std::uint32_t nodes)> fault_bound = [](std::uint32_t nodes) {
    return (nodes - 1) / 3;
  };
  std::uint64_t first_round = 1;
  std::vector<std::string> phases = {};  // the values of Position::phase
  bool has_leaders = true;               // the machines use Committee::leader
  bool reliable_links = false;           // a round's partition delays messages until it heals

  // The names of two notices, with the fields `value` and optionally `slot`. A decision may also
  // have `proposer`. An empty name turns off the invariants that need the notice.
  std::string decision = "decided", proposal = "proposed";
  bool traitors_propose = true;  // it is valid to decide a value that a traitor made up
  Progress progress = Progress::continuous;

  // If false, a `traitor` fault signs only if it uses a key that needs this declaration.
  bool signs_lies = true;

  // For a C++ protocol, the remaining members are derived from its types.
  std::vector<sim::MessageFormat> messages = {}, replies = {};
  std::function<Position(const Payload&)> position = {};  // of a hosted protocol
  Resign resign = {}, resign_reply = {};
  bool has_rounds = true;  // false if it is known that no message carries a round
};

}  // namespace lockstep::byzantine
