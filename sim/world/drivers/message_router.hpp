// Decides which messages leave in place of the one that a state machine sent, and which copy of a
// twinned node receives them. Only a protocol with P::Byzantine pays for the Byzantine engine.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "sim/world/byzantine/engine.hpp"
#include "sim/world/drivers/event_queue.hpp"
#include "sim/world/drivers/transmitter.hpp"
#include "sim/world/faults/adversary.hpp"
#include "sim/world/step/checked_step.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim {

// A node's reply, as the client's state machine receives it.
template <class P>
[[gnu::always_inline]] inline typename P::Client::Alphabet::Message reply_for_client(
    [[maybe_unused]] P& protocol, [[maybe_unused]] RequestId id,
    typename P::Machine::Alphabet::Reply&& reply) {
  using ClientMessage = typename P::Client::Alphabet::Message;
  using Reply = typename P::Machine::Alphabet::Reply;
  if constexpr (provides::client_connections<P>) {
    return ClientMessage{RunState::number_of(id), std::move(reply)};
  } else if constexpr (std::constructible_from<ClientMessage, Reply>) {
    return ClientMessage(std::move(reply));
  } else {
    return protocol.for_client(std::move(reply));
  }
}

template <class P>
class MessageRouter {
  using Alphabet = typename EventQueue<P>::Alphabet;
  using ClientAlphabet = typename EventQueue<P>::ClientAlphabet;
  using ForNode = typename EventQueue<P>::ForNode;
  using ForClient = typename EventQueue<P>::ForClient;

 public:
  MessageRouter(RunState& run, EventQueue<P>& events, CheckedStep<P>& step)
      : run_(run),
        events_(events),
        step_(step),
        transmitter_(run, events, step.watch, step.protocol) {}

  [[gnu::always_inline]] void send_message(std::uint32_t n, std::uint32_t to,
                                           typename Alphabet::Message&& message) {
    if constexpr (provides::local_delivery<P>) {
      if (step_.watch.local_delivery() && to == step_.nodes.endpoint_of(n))
        return send_locally(n, to, message);
    }
    const auto post = [&](NodeId as, typename Alphabet::Message&& what) {
      if (step_.nodes[n].adversary) return send_as_traitor(n, to, std::move(what));
      send_as(n, as, to, std::move(what));
    };
    if constexpr (provides::byzantine<P>) {
      if (intercepts()) {
        byzantine::Position position = sim::position_of(step_.protocol, message);
        return intercept({step_.instance(n), run_.id(to), {}, std::move(position)},
                         std::move(message), post);
      }
    }
    post(run_.id(step_.nodes.endpoint_of(n)), std::move(message));
  }

  void send_request(RequestId number, std::uint32_t to, typename Alphabet::Request&& request) {
    using Request = typename Alphabet::Request;
    const std::uint32_t from = run_.endpoints.nodes + RunState::client_of(number);
    const auto ask_of = [&](std::uint32_t copy, Request&& what) {
      transmitter_.transmit(
          from, to, std::move(what), [&](Slot slot, auto& content, auto message) -> auto& {
            const MadeInPlace event([&] { return Requested<Request>{number, content()}; });
            ForNode& item = events_.template fill<ForNode>(slot, copy, from, message, event);
            return std::get_if<Requested<Request>>(&item.event)->request;
          });
    };
    const std::uint32_t second = step_.nodes[to].copy;
    const auto post = [&] {
      if (second != 0 && step_.nodes.talk(second, from))
        route(true, [&] { ask_of(second, Request(request)); });
      if (second == 0 || step_.nodes.talk(to, from))
        route(false, [&] { ask_of(to, std::move(request)); });
    };
    if (!provides::byzantine<P> || !intercepts()) return post();
    const byzantine::Envelope envelope{
        {run_.id(from)}, run_.id(to), std::string(traced_name(request))};
    envelope_ = &envelope;
    post();
    envelope_ = nullptr;
  }

  void send_reply(std::uint32_t n, RequestId id, typename Alphabet::Reply&& reply) {
    const std::uint32_t client = RunState::client_of(id);
    if (provides::client_connections<P> && client >= run_.endpoints.clients) return;
    if (!P::has_clients || !step_.nodes.talk(n, run_.endpoints.nodes + client)) return;
    if constexpr (provides::byzantine<P> && P::has_clients) {
      if (intercepts()) {
        return intercept({step_.instance(n), run_.id(run_.endpoints.nodes + client), {}},
                         std::move(reply), [&](NodeId as, typename Alphabet::Reply&& what) {
                           if (provides::client_connections<P>) as = step_.instance(n).node;
                           route(false, [&] { reply_to(id, as.value() - 1, std::move(what)); });
                         });
      }
    }
    reply_to(id, step_.nodes.endpoint_of(n), std::move(reply));
  }

  void start_engine() {
    RunState& run = run_;
    const auto send = [this](NodeId from, const std::vector<NodeId>& to,
                             const hosted::Payload& message) {
      return send_composed(from, to, message);
    };
    run.engine = byzantine::make_engine({run.scenario, run.options, run.faults, run.recovery,
                                         [&run](Violation found) { run.report(std::move(found)); },
                                         [&run] { run.end = run.now; }, &run.channels, send});
    if (run.engine) run.engine->begin();
  }

  // Sends a message that the adversary has made. In a trace, this is a step of the traitor. Returns
  // the number of the first copy; the others follow it.
  [[gnu::cold]] std::uint64_t send_composed(NodeId from, const std::vector<NodeId>& receivers,
                                            const hosted::Payload& payload) {
    using Message = typename Alphabet::Message;
    const Message message = P::Byzantine::restore(payload, Message{});
    const std::uint32_t n = from.value() - 1;
    const std::uint64_t first = run_.last_message + 1;
    ++run_.steps;
    if (run_.options.listener) step_.begin_trace_of_adversary(n, traced_name(message));
    for (const NodeId receiver : receivers) {
      const std::uint32_t to = receiver.value() - 1;
      transmitter_.hand_over(n, to, message, [&](std::uint64_t number) {
        return ForNode(to, n, number, Event<Alphabet>(Received<Message>{from, message}));
      });
    }
    if (run_.options.listener) run_.end_trace();
    return first;
  }

  // False while a driver replies in place of the state machine.
  void set_from_machine(bool from_machine) { transmitter_.from_machine = from_machine; }

 private:
  // A traitor does not deceive itself, and each copy of a twin gets only its own messages.
  void send_locally(std::uint32_t n, std::uint32_t endpoint, typename Alphabet::Message& message) {
    using Arrival = Received<typename Alphabet::Message>;
    transmitter_.loop_back(endpoint, message, [&](std::uint64_t number) {
      return ForNode(n, endpoint, number,
                     Event<Alphabet>(Arrival{run_.id(endpoint), std::move(message)}));
    });
    if (run_.options.listener) run_.traced.sent.back().to_second_copy = step_.nodes.is_copy(n);
  }

  [[gnu::always_inline]] void send_as(std::uint32_t n, NodeId as, std::uint32_t to,
                                      typename Alphabet::Message&& message) {
    if (run_.channels.bursts().wants_kinds()) [[unlikely]]
      run_.channels.bursts().next_is(kind_of_message(message));
    if (step_.nodes.have_copies()) return send_among_copies(n, as, to, std::move(message));
    route(false, [&] { send_to(to, n, as, to, std::move(message)); });
  }

  [[gnu::noinline]] void send_among_copies(std::uint32_t n, NodeId as, std::uint32_t to,
                                           typename Alphabet::Message&& message) {
    const std::uint32_t from = step_.nodes.endpoint_of(n), second = step_.nodes[to].copy;
    if (!step_.nodes.talk(n, to)) return;
    if (second != 0 && step_.nodes.talk(second, from))
      route(true, [&] { send_to(second, from, as, to, typename Alphabet::Message(message)); });
    if (second == 0 || step_.nodes.talk(to, from))
      route(false, [&] { send_to(to, from, as, to, std::move(message)); });
  }

  void send_to(std::uint32_t copy, std::uint32_t from, NodeId as, std::uint32_t to,
               typename Alphabet::Message&& message) {
    using Arrival = Received<typename Alphabet::Message>;
    transmitter_.transmit(
        from, to, std::move(message), [ =, this ](Slot slot, auto& content, auto number) -> auto& {
          const MadeInPlace event([&] { return Arrival{as, content()}; });
          ForNode& item = events_.template fill<ForNode>(slot, copy, from, number, event);
          return std::get_if<Arrival>(&item.event)->message;
        });
  }

  [[gnu::noinline]] void send_as_traitor(std::uint32_t n, std::uint32_t to,
                                         typename Alphabet::Message&& message) {
    const std::string original = run_.options.listener ? to_text(message) : "";
    step_.nodes[n].adversary->turn(run_.id(to), std::move(message), treason_random_, outgoing_,
                                   run_.treasons, conversion());
    for (auto& [as, outgoing] : outgoing_) {
      const std::size_t first = run_.traced.sent.size();
      const std::string altered = run_.options.listener ? to_text(outgoing) : "";
      send_as(n, as, to, std::move(outgoing));
      if (altered != original || as != run_.id(n))
        run_.trace_alteration(first, original, altered, as);
    }
  }

  void reply_to(RequestId id, std::uint32_t from, typename Alphabet::Reply&& reply) {
    if constexpr (P::has_clients) {
      using ClientMessage = typename ClientAlphabet::Message;
      const std::uint32_t client = RunState::client_of(id);
      const NodeId sender = run_.id(from);
      const auto make = [&](Slot slot, auto& content, auto number) -> auto& {
        const MadeInPlace event([&] { return Received<ClientMessage>{sender, content()}; });
        ForClient& item = events_.template fill<ForClient>(slot, client, number, event);
        return std::get_if<Received<ClientMessage>>(&item.event)->message;
      };
      transmitter_.transmit(from, run_.endpoints.nodes + client,
                            reply_for_client<P>(step_.protocol, id, std::move(reply)), make);
    }
  }

  auto conversion() {
    if constexpr (provides::turn_into<P>) {
      return [this](typename Alphabet::Message& message, std::string_view name) {
        return step_.protocol.turn_into(message, name);
      };
    } else {
      return DescribedConversion();
    }
  }

  bool intercepts() const { return run_.engine && run_.engine->intercepts(); }

  // Calls post(sender, message) for each message that leaves in place of this one.
  template <class Message, class Post>
  [[gnu::noinline]] void intercept(byzantine::Envelope envelope, Message message,
                                   const Post& post) {
    using Kind = byzantine::Outgoing::Kind;
    const MessageKind kind = kind_of_message(message);
    envelope.name = kind.name;
    if constexpr (requires { unseal(message); }) {
      if (kind.name == "sealed") envelope.name = kind.wrapped;
    }
    envelope_ = &envelope;
    run_.engine->sends(envelope);
    if (!run_.engine->may_alter(envelope)) {
      post(envelope.from.node, std::move(message));
    } else {
      for (const auto& out : run_.engine->alter(envelope, P::Byzantine::erase(message))) {
        const std::size_t first = run_.traced.sent.size();
        const Message& sent =
            out.kind == Kind::altered ? P::Byzantine::restore(out.message, message) : message;
        out.kind == Kind::omitted ? withhold("omitted") : post(out.sender, Message(sent));
        if (!run_.options.listener || out.kind == Kind::untouched) continue;
        run_.trace_alteration(first, to_text(message),
                              out.kind == Kind::omitted ? "" : to_text(sent), out.sender);
      }
    }
    envelope_ = nullptr;
  }

  // Calls post() unless the round of the intercepted message cuts the message off.
  template <class Post>
  void route(bool to_second_copy, const Post& post) {
    if constexpr (provides::byzantine<P>) {
      const std::size_t first = run_.traced.sent.size();
      const auto passage =
          envelope_ ? run_.engine->route(*envelope_, to_second_copy) : byzantine::Passage();
      if (passage.cut) {
        ++run_.channels.counts.sent;
        run_.channels.count_loss(&LostMessages::cut);
        withhold("cut");
      } else {
        transmitter_.round_delay = passage.delay;
        transmitter_.ticket = passage.ticket;
        if (envelope_) run_.channels.choose_copies(envelope_->from.second, to_second_copy);
        post();
        run_.channels.choose_copies(false, false);
      }
      for (std::size_t i = first; i < run_.traced.sent.size(); ++i)
        run_.traced.sent[i].to_second_copy = to_second_copy;
    } else {
      post();
    }
  }

  void withhold(const char* reason) {
    ++run_.last_message;
    if (run_.options.listener)
      run_.traced.sent.push_back(
          {run_.last_message, envelope_->to, envelope_->name, std::nullopt, reason});
  }

  RunState& run_;
  EventQueue<P>& events_;
  CheckedStep<P>& step_;
  Transmitter<P> transmitter_;
  Random treason_random_{run_.seed_for(Purpose::treason)};
  std::vector<typename Adversary<typename Alphabet::Message>::Outgoing> outgoing_;
  const byzantine::Envelope* envelope_ = nullptr;  // of the message that is being intercepted
};

}  // namespace lockstep::sim
