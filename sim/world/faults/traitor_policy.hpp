// Decides which messages a traitor drops, replays, forges or changes. Adversary carries out the
// decisions for a single node, and byzantine::Coalition for nodes that share their keys.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "core/base/random.hpp"
#include "sim/scenario/treason.hpp"

namespace lockstep::sim {

struct MessageHeader {
  NodeId from, to;
  std::string_view name, phase = {};
};

// Whether the strategy applies to the message, apart from its `ratio` and `times`.
[[nodiscard]] bool selects(const Treason& strategy, const MessageHeader& message);
// The index of the receiver's camp, or camps.size(). Without camps, the receiver's own number.
[[nodiscard]] std::size_t camp_of(const Treason& strategy, NodeId receiver);
// The amount of a lie or an equivocation towards this receiver.
[[nodiscard]] std::int64_t amount_for(const Treason& strategy, NodeId receiver);

class TraitorPolicy {
 public:
  enum class Mode : std::uint8_t { single, coalition };
  // Carries out a strategy other than `silent`. Returns the message's name afterwards, or nothing
  // if the strategy had no effect.
  using Editor = std::function<std::optional<std::string_view>(const Treason&)>;
  static constexpr std::size_t remembered_messages = 64;

  explicit TraitorPolicy(Mode mode) : mode_(mode) {}

  // Applies the strategies in order. Returns false if the message is to be dropped.
  [[nodiscard]] bool apply(const std::vector<const Treason*>& strategies, MessageHeader message,
                           Random& random, const Editor& edit);
  void reset_uses(NodeId node, const Treason& strategy) { uses_[node].erase(&strategy); }
  // The kinds of strategy that have had an effect.
  [[nodiscard]] const std::set<Treason::Kind>& done() const { return done_; }

 private:
  Mode mode_;
  std::set<Treason::Kind> done_;
  std::map<NodeId, std::map<const Treason*, std::uint32_t>> uses_;  // never iterated
};

}  // namespace lockstep::sim
