// The driver for nodes that run elsewhere (real_nodes.hpp). It repeats and checks each step that a
// node reports.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "core/journal/describe.hpp"
#include "core/wire/codec.hpp"
#include "sim/world/drivers/encoded_machine_of.hpp"
#include "sim/world/drivers/environment.hpp"
#include "sim/world/real_nodes.hpp"

namespace lockstep::sim {

template <class P>
class FollowingDriver final : public RunStepper,
                              public StepChecker,
                              private NodeDriver<typename CheckedStep<P>::Records> {
  using Alphabet = typename EventQueue<P>::Alphabet;
  using NodeEvent = typename EventQueue<P>::NodeEvent;
  using ForNode = typename EventQueue<P>::ForNode;

 public:
  explicit FollowingDriver(Environment<P>& env) : RunStepper(env.run), env_(env) {}

  // Makes this the driver of the run.
  void follow(RealNodes& nodes) {
    real_ = &nodes;
    env_.set_driver(*this);
    env_.set_fault_listener(nodes);
    nodes.attach(*this);
  }

  [[gnu::cold]] void perform() override { env_.perform(*this); }

  [[gnu::cold]] void handle(const ForNode& item) {
    std::string bytes;
    if constexpr (runs_on_real_nodes<P>) wire::encode(item.event, bytes);
    real_->deliver(item.node, std::move(bytes), item.message);
  }

 private:
  Instant now() const override { return env_.run.now; }
  void at(Instant when, std::function<void()> what) override { env_.at(when, std::move(what)); }
  Channels& channels() override { return env_.run.channels; }
  bool stopped() const override { return env_.run.stopped; }
  void drop(std::uint32_t n, std::uint64_t message) override {
    env_.run.lose(n, message, &LostMessages::receiver_down);
  }
  void abort(std::uint32_t n, std::string reason) override { env_.run.abort(n, std::move(reason)); }

  [[gnu::cold]] void repeat(std::uint32_t n, std::string_view bytes,
                            std::uint64_t message) override {
    NodeEvent event;
    if (!decode_event(n, bytes, event)) return;
    if (message != 0) ++env_.run.channels.counts.delivered;
    step_node(n, event, message);
  }

  // The node starts from its own disk instead of the simulated one.
  [[gnu::cold]] bool start(std::uint32_t n, std::uint64_t seed,
                           typename CheckedStep<P>::Records) override {
    const auto bytes = real_->start(n, seed);
    NodeEvent event;
    if (!bytes || !decode_event(n, *bytes, event)) return false;
    env_.step.create(n, seed, std::get<0>(event).records);
    step_node(n, event, 0);
    return true;
  }

  [[gnu::cold]] bool crash(std::uint32_t n, bool /*torn*/) override {
    const bool lost = real_->crash(n);
    return env_.take_down(n, false) || lost;
  }

  [[gnu::cold]] bool decode_event(std::uint32_t n, std::string_view bytes, NodeEvent& event) {
    if constexpr (runs_on_real_nodes<P>) {
      if (wire::decode_into(bytes, event)) return true;
    }
    abort(n, "the node reported an event that this program cannot decode; build both again");
    return false;
  }

  [[gnu::cold, gnu::noinline]] void step_node(std::uint32_t n, const NodeEvent& event,
                                              std::uint64_t message) {
    CheckedStep<P>& step = env_.step;
    auto& machine = *step.nodes[n].machine;
    const Instant clock = real_->step_clock();
    if (!step.apply(n, machine, clock, event)) return;
    if (!real_->confirm(journal::digest_of(step.effects))) return;
    step.verify(n, machine, clock, event, message);
    note_effects(n);
    step.finish(n);
  }

  // The node has carried out its effects, except for answers: the clients are here.
  [[gnu::cold]] void note_effects(std::uint32_t n) {
    for (auto& effect : env_.step.effects) {
      if (auto* reply = std::get_if<Answer<typename Alphabet::Reply>>(&effect))
        env_.answer(n, reply->id, std::move(reply->reply));
      const auto* send = std::get_if<Send<typename Alphabet::Message>>(&effect);
      if (send == nullptr) continue;
      for (const TracedSend& copy :
           real_->sent(send->to.value() - 1, traced_name(send->message), env_.run.last_message)) {
        if (env_.run.options.listener) env_.run.traced.sent.push_back(copy);
        if constexpr (provides::sent<P>) {
          if (copy.lost.empty()) env_.step.watch.sent(copy.id, n);
        }
      }
    }
  }

  Environment<P>& env_;
  RealNodes* real_ = nullptr;
};

}  // namespace lockstep::sim
