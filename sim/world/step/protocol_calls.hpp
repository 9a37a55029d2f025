// The calls to a protocol that a run, a journal replay and the exhaustive search have in common.
#pragma once

#include <concepts>
#include <cstdint>
#include <map>

#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/hooks.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

// Creates state machines and checkers. They may refer to configurations that the factory owns.
template <class P>
class MachineFactory {
 public:
  using Config = typename P::Config;

  // Both arguments must outlive the factory.
  explicit MachineFactory(const Scenario& scenario, P& protocol = stateless_protocol<P>())
      : protocol_(protocol), scenario_(scenario), config_(protocol.config(scenario)) {}

  [[nodiscard]] const Config& config() const { return config_; }
  [[gnu::cold]] const Config& config_of(NodeId node) {
    const auto own = scenario_.servers.find(node);
    if (own == scenario_.servers.end() || own->second.config.empty()) return config_;
    if (!own_configs_.contains(node))
      own_configs_.emplace(node, protocol_.config(*with_config(scenario_, own->second.config)));
    return own_configs_.at(node);
  }

  [[gnu::cold]] typename P::Machine make(NodeId node, std::uint64_t seed,
                                         [[maybe_unused]] std::uint32_t wiped) {
    if constexpr (provides::wiped<P>) {
      return protocol_.make(node, scenario_, config_of(node), seed, wiped);
    } else {
      return protocol_.make(node, scenario_, config_of(node), seed);
    }
  }

  [[nodiscard]] typename P::Watch make_watch() const {
    if constexpr (std::constructible_from<typename P::Watch, const Scenario&, const Config&>) {
      return typename P::Watch(scenario_, config_);
    } else {
      return typename P::Watch(scenario_);
    }
  }

 private:
  P& protocol_;
  const Scenario& scenario_;
  const Config config_;
  std::map<NodeId, Config> own_configs_;
};

template <class P>
void show_start(auto& watch, Instant now, NodeId node, const auto& records,
                [[maybe_unused]] std::uint32_t wiped) {
  if constexpr (provides::wiped<P>) {
    watch.started(now, node, records, wiped);
  } else {
    watch.started(now, node, records);
  }
}

// Precedes watch.stepped(). `message` caused the step, and `clock` is the node's own time.
template <class P>
[[gnu::always_inline]] inline void show_cause([[maybe_unused]] typename P::Watch& watch,
                                              [[maybe_unused]] std::uint32_t node,
                                              [[maybe_unused]] std::uint64_t message,
                                              [[maybe_unused]] Instant clock) {
  if constexpr (provides::delivered<P>) watch.delivered(message, node);
  if constexpr (provides::clock_tells<P>) watch.clock_tells(clock);
}

inline void set_role(TracedStep& step, const RoleView& view) {
  step.role = view.role;
  step.term = view.term;
  step.commit = view.commit;
}

}  // namespace lockstep::sim
