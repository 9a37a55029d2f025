// A single traitor without keys. It carries out the decisions of TraitorPolicy on any type of
// message that has a field editor: rewrite.hpp, or byzantine/payload_fields.hpp for JSON.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/world/faults/rewrite.hpp"
#include "sim/world/faults/traitor_policy.hpp"

namespace lockstep::sim {

// Turns a message into the one with that name, and returns whether it could.
struct DescribedConversion {
  bool operator()(auto& message, std::string_view name) const { return turn_into(message, name); }
};

template <class Message>
class Adversary {
 public:
  struct Outgoing {
    NodeId from;  // the claimed sender
    Message message;
  };
  // Whether each Treason::Kind has had an effect. A single traitor cannot collude.
  using Done = std::array<bool, 5>;

  // The strategies must outlive the adversary.
  Adversary(NodeId self, const std::vector<Treason>& strategies) : self_(self) {
    for (const Treason& strategy : strategies) {
      strategies_.push_back(&strategy);
      replays_ = replays_ || strategy.kind == Kind::replay;
    }
  }

  // Sets `out` to the messages that are sent in place of this one.
  template <class Conversion = DescribedConversion>
  void turn(NodeId to, Message&& message, Random& random, std::vector<Outgoing>& out, Done& done,
            const Conversion& convert = {}) {
    // Strategies apply to the content of a sealed message.
    if constexpr (requires { unseal(message); }) {
      if (const auto envelope = unseal(message)) {
        turn(to, std::move(message), random, out, done, convert);
        for (Outgoing& turned : out) seal(turned.message, *envelope);
        return;
      }
    }
    out.clear();
    if (replays_) remember(message);
    out.push_back({self_, std::move(message)});
    const auto name = [&]() -> std::string_view { return alternative_name(out.front().message); };
    const auto edit = [&](const Treason& strategy) {
      return execute(strategy, to, random, out, convert) ? std::optional(name()) : std::nullopt;
    };
    if (!policy_.apply(strategies_, {self_, to, name()}, random, std::ref(edit)))
      out.erase(out.begin());
    for (const Kind kind : policy_.done()) done[static_cast<std::size_t>(kind)] = true;
  }

 private:
  using Kind = Treason::Kind;

  void remember(const Message& message) {
    if (past_.size() < TraitorPolicy::remembered_messages) return past_.push_back(message);
    past_[next_++ % past_.size()] = message;
  }

  bool execute(const Treason& strategy, NodeId to, Random& random, std::vector<Outgoing>& out,
               const auto& convert) {
    Message& message = out.front().message;
    switch (strategy.kind) {
      case Kind::lie:
      case Kind::equivocate: {
        const bool converted = !strategy.as.empty() && convert(message, strategy.as);
        const Change change{strategy.set, amount_for(strategy, to)};
        return (!strategy.field.empty() && rewrite(message, strategy.field, change)) || converted;
      }
      case Kind::replay: out.push_back({self_, random.pick(past_)}); return true;
      case Kind::forge: out.front().from = strategy.sender; return true;
      default: return false;
    }
  }

  NodeId self_;
  bool replays_ = false;
  std::vector<const Treason*> strategies_;
  TraitorPolicy policy_{TraitorPolicy::Mode::single};
  std::vector<Message> past_;
  std::size_t next_ = 0;
};

}  // namespace lockstep::sim
