// EditableWorld (edited_run.hpp) for a protocol P.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "sim/world/drivers/environment.hpp"
#include "sim/world/edited_run.hpp"
#include "sim/world/traced_event.hpp"

namespace lockstep::sim {

template <class P>
class EditableWorldOf final : public EditableWorld {
  using Queue = EventQueue<P>;
  using ForNode = typename Queue::ForNode;
  using ForClient = typename Queue::ForClient;
  using Timer = typename Queue::Alphabet::Timer;

 public:
  explicit EditableWorldOf(Environment<P>& env) : env_(env) {}

  [[gnu::cold]] std::vector<PendingMessage> messages() override {
    const Endpoints& endpoints = env_.run.endpoints;
    std::vector<PendingMessage> pending;
    for (const Slot slot : env_.events.items.held()) {
      const std::uint64_t number = env_.events.message_in(slot);
      if (number == 0) continue;
      if (const auto* item = std::get_if<ForNode>(&env_.events.items[slot])) {
        pending.push_back({slot, number, item->from, env_.step.nodes.endpoint_of(item->node)});
      } else {
        const std::uint32_t to = endpoints.nodes + for_client(slot).client;
        pending.push_back({slot, number, endpoints.index(describe(slot).from), to});
      }
    }
    return pending;
  }

  [[gnu::cold]] TracedStep describe(Slot message) override {
    TracedStep step;
    const auto* item = std::get_if<ForNode>(&env_.events.items[message]);
    item != nullptr ? trace_event(step, item->event) : trace_event(step, for_client(message).event);
    return step;
  }

  [[gnu::cold]] Slot copy(Slot message) override {
    const auto* item = std::get_if<ForNode>(&env_.events.items[message]);
    return item != nullptr ? hold(*item) : hold(for_client(message));
  }

  [[gnu::cold]] void discard(Slot message) override {
    env_.events.items[message].template emplace<typename Queue::Callback>().call = [] {};
  }

  [[nodiscard]] bool tolerates_duplicate_requests() const override {
    if constexpr (provides::client_connections<P>)
      return env_.step.protocol.tolerates_duplicate_requests();
    return true;
  }

  [[nodiscard]] Instant clock(std::uint32_t n) const override { return env_.clock(n); }
  [[nodiscard]] bool is_paused(std::uint32_t n) const override {
    return env_.step.nodes[n].pause.is_on();
  }

  [[nodiscard, gnu::cold]] std::vector<PendingTimer> timers(std::uint32_t n) const override {
    std::vector<PendingTimer> pending;
    env_.step.nodes[n].alarms.each([&](const Timer& timer, TimerEpoch, Instant deadline) {
      pending.push_back({std::string(name_of(timer)), deadline});
    });
    return pending;
  }

  [[gnu::cold]] Slot expire(std::uint32_t n, const std::string& name) override {
    auto& node = env_.step.nodes[n];
    Slot slot = 0;
    node.alarms.each([&](const Timer& timer, TimerEpoch epoch, Instant deadline) {
      if (name_of(timer) != name) return;
      node.alarms.set(timer, epoch, env_.run.now, deadline);
      slot = hold(typename Queue::NodeAlarm{n, timer, node.incarnation, env_.run.now});
    });
    return slot;
  }

  [[gnu::cold]] Slot scripted_operation(std::size_t line) override {
    return hold(typename Queue::Scripted{line});
  }

 private:
  const ForClient& for_client(Slot slot) { return std::get<ForClient>(env_.events.items[slot]); }

  template <class What>
  Slot hold(const What& what) {
    const Slot slot = env_.events.items.take();
    env_.events.template fill<What>(slot, what);
    return slot;
  }

  Environment<P>& env_;
};

}  // namespace lockstep::sim
