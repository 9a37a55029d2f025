// What a protocol declares so that the simulator can attack it with Byzantine nodes and check it
// (docs/reference/byzantine.md).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/time.hpp"
#include "core/quorum/signature.hpp"
#include "sim/base/payload.hpp"
#include "sim/scenario/byzantine_position.hpp"
#include "sim/scenario/message_format.hpp"

namespace lockstep::sim {
struct Scenario;
}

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

// What the network promises (Dwork, Lynch and Stockmeyer, 1988).
enum class Timing : std::uint8_t {
  unspecified,            // only the protocol's list of faults says what the network may do
  synchronous,            // every message takes less than `max_delay`
  partially_synchronous,  // the same, from a stabilisation time that the nodes do not know
  asynchronous            // every message arrives, after any delay
};

// What a C++ protocol has as Declaration::position. `of_typed` takes a hosted::Machine's
// typed_message(), which saves reading the payload.
struct TypedPosition {
  std::function<Position(const Payload&)> of_payload;
  std::function<Position(const void*)> of_typed;
  Position operator()(const Payload& payload) const { return of_payload(payload); }
};

class AdversaryCode;  // sim/world/byzantine/adversary_code.hpp

// An adversary that the protocol's author has written.
struct NamedAdversary {
  std::string name;
  bool is_adaptive = false;  // it begins without traitors, and chooses them during the run
  std::function<std::shared_ptr<AdversaryCode>(const sim::Scenario&)> make = {};
};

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

  Timing timing = Timing::unspecified;
  Duration max_delay = {};  // of the two synchronous kinds of timing
  bool has_coin = false;    // the machines use the common coin, which real nodes lack

  // The stake of each node, from the config as Definition::read_config returns it. If this is set,
  // it replaces `fault_bound`: the faulty nodes together hold less than `faulty_share`.
  std::function<std::vector<std::uint64_t>(const std::string& config, std::uint32_t nodes)> stakes =
      {};
  Ratio faulty_share{1, 3};

  std::vector<NamedAdversary> adversaries = {};
  // Examples of each type of message, in which lists have one item and nothing is null. In place of
  // a signature, they have the name of the signed type and a colon.
  std::vector<Payload> prototypes = {};
};

}  // namespace lockstep::byzantine
