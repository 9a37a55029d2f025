// The parts of charging for a step (processor/scheduler.hpp) that need the protocol's types.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "core/wire/codec.hpp"
#include "sim/world/drivers/environment.hpp"
#include "sim/world/modelled_size.hpp"
#include "sim/world/processor/scheduler.hpp"

namespace lockstep::sim {

template <class P>
class StepOutput final : public HeldOutput {
  using Alphabet = typename P::Machine::Alphabet;
  using Sent = Send<typename Alphabet::Message>;
  using Answered = Answer<typename Alphabet::Reply>;

 public:
  StepOutput(Environment<P>& env, std::uint32_t node) : env_(env), node_(node) {}

  // Takes the messages and replies out of the node's latest effects, and charges for the step.
  // `message` is the number of the message that caused the step, or 0.
  [[gnu::cold, gnu::noinline]] static void charge(Environment<P>& env, std::uint32_t node,
                                                  const Event<Alphabet>& event,
                                                  std::uint64_t message, auto& disk_contents) {
    auto output = std::make_unique<StepOutput>(env, node);
    output->note_event(event, message);
    Effects<Alphabet> others;
    for (auto& effect : env.step.effects) {
      if (auto* send = std::get_if<Sent>(&effect)) disk_contents.fill(node, send->message);
      (output->note_effect(effect) ? output->effects_ : others).push_back(std::move(effect));
    }
    env.step.effects.swap(others);
    const StepWork work = output->work_;
    if (output->effects_.empty()) output.reset();
    env.processors->charge(node, work, std::move(output));
  }

  [[gnu::cold]] void send() override {
    for (auto& effect : effects_) {
      if (auto* sent = std::get_if<Sent>(&effect))
        env_.router.send_message(node_, sent->to.value() - 1, std::move(sent->message));
      if (auto* answer = std::get_if<Answered>(&effect))
        env_.answer(node_, answer->id, std::move(answer->reply));
    }
  }

 private:
  [[nodiscard]] NodeId self() const { return env_.run.id(env_.step.nodes.endpoint_of(node_)); }

  void note_event(const Event<Alphabet>& event, std::uint64_t message) {
    work_.sync = std::holds_alternative<Persisted>(event);
    if (const auto* got = std::get_if<Received<typename Alphabet::Message>>(&event)) {
      work_.message = kind_of_message(got->message);
      if (got->from != self()) count(work_.received, got->message);
    } else if (const auto* asked = std::get_if<Requested<typename Alphabet::Request>>(&event)) {
      work_.request = true;
      if constexpr (P::has_clients) {
        if (message != 0) count(work_.received, asked->request);
      }
    }
  }

  // Returns whether the effect is a message or a reply.
  bool note_effect(const Effect<Alphabet>& effect) {
    if (const auto* sent = std::get_if<Sent>(&effect)) {
      if (sent->to != self()) count(work_.sent, sent->message);
      return true;
    }
    if (const auto* answer = std::get_if<Answered>(&effect)) {
      if constexpr (P::has_clients) {
        if (RunState::client_of(answer->id) != RunState::no_client)
          count(work_.sent, answer->reply);
      }
      return true;
    }
    work_.writes |= std::holds_alternative<Persist<typename Alphabet::Record>>(effect);
    return false;
  }

  void count(std::uint32_t& messages, const auto& content) {
    ++messages;
    if (!env_.processors->charges_bytes()) return;
    std::string bytes;
    wire::encode(content, bytes);
    work_.bytes += modelled_size(env_.step.watch, content, bytes.size());
  }

  Environment<P>& env_;
  std::uint32_t node_;
  StepWork work_;
  Effects<Alphabet> effects_;
};

}  // namespace lockstep::sim
