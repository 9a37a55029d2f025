// The faulty nodes of a run. They share their keys and everything that they have heard.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/engine.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/faults/traitor_policy.hpp"

namespace lockstep::byzantine {

// Whether the behaviour applies to the message, apart from its `ratio`.
[[nodiscard]] bool selects(const sim::Treason& treason, const Envelope& envelope);

class Coalition {
 public:
  Coalition(const Declaration& declaration, std::uint64_t seed, Choices choices = {})
      : declaration_(declaration), random_(seed), choices_(std::move(choices)) {}

  void join(const quorum::Keyring& keyring);
  [[nodiscard]] const std::set<NodeId>& members() const { return members_; }
  [[nodiscard]] const CorruptedKeys& keys() const { return keys_; }

  // The coalition remembers only what the behaviours that were passed to prepare() will need.
  void prepare(const sim::Treason& treason);
  [[nodiscard]] bool remembers() const { return replays_ || !values_.empty(); }
  void hear_request(const Payload& request);
  void hear_message(const Payload& message, bool is_reply = false);

  // Applies the behaviours in order. The first result replaces the message; others are added.
  [[nodiscard]] std::vector<Outgoing> alter(const Envelope& envelope, const Payload& message,
                                            const std::vector<const sim::Treason*>& behaviours);

  // The kinds of behaviour that have had an effect.
  [[nodiscard]] const std::set<sim::Treason::Kind>& done() const { return policy_.done(); }
  // The fields that kept their value because the scenario's value does not fit their type.
  [[nodiscard]] const std::set<std::string>& misfits() const { return misfits_; }
  // Counts the uses of this behaviour from zero again.
  void renew(NodeId node, const sim::Treason& treason) { policy_.reset_uses(node, treason); }

 private:
  // The values of a message that belong into `values_`, each with its field name.
  using Wanted = std::vector<std::pair<std::string, std::string>>;
  void collect(const std::string& key, const JsonTree& value, Wanted& wanted) const;
  bool execute(const sim::Treason& treason, NodeId to, std::vector<Outgoing>& out);
  bool rewrite(const sim::Treason& treason, NodeId to, Outgoing& outgoing);
  void change(const sim::Treason& treason, NodeId to, JsonTree& field) const;
  void impersonate(const sim::Treason& treason, NodeId to, NodeId sender, Outgoing& outgoing) const;
  bool sign(const sim::Treason& treason, NodeId to, Payload& message) const;

  const Declaration& declaration_;
  Random random_;
  Choices choices_;
  std::set<NodeId> members_;
  CorruptedKeys keys_;
  bool replays_ = false;
  std::deque<Payload> messages_, replies_;                 // the latest first
  std::map<std::string, std::deque<std::string>> values_;  // JSON by field name, the latest first
  std::set<std::string> misfits_;
  sim::TraitorPolicy policy_{sim::TraitorPolicy::Mode::coalition};
  std::deque<std::pair<Payload, Wanted>> parsed_;  // most messages are heard several times
};

}  // namespace lockstep::byzantine
