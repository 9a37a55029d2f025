// Connects the simulator to the Byzantine engine (sim/world/byzantine/engine.hpp). A protocol
// without P::Byzantine has no engine and pays nothing for it. Included by world.hpp.
#pragma once

#include "sim/world/traced_event.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
void World<P>::corrupt(std::uint32_t n) {
  if constexpr (requires { watch_.corrupted(id(n)); }) watch_.corrupted(id(n));
  if (engine_) engine_->corrupt(id(n));
}

template <class P>
void World<P>::start_engine() {
  engine_ = byzantine::make_engine({scenario_, options_, faults_, recovery_,
                                    [this](Violation found) { broke(std::move(found)); },
                                    [this] { end_ = now_; }});
  if (engine_) engine_->begin();
}

template <class P>
void World<P>::show_engine(std::uint32_t n, const NodeEvent& event) {
  using Codec = typename P::Byzantine;
  if (std::holds_alternative<Started<typename Alphabet::Record>>(event))
    engine_->started(instance(n));
  for (const auto& effect : effects_) {
    const auto* notify = std::get_if<Notify<typename Alphabet::Notice>>(&effect);
    if (notify != nullptr && engine_->checks_notice(traced_name(notify->notice)))
      engine_->noticed(instance(n), Codec::erase(notify->notice), traced_.news);
  }
  if (!engine_->eavesdrops(instance(n).node)) return;
  if (const auto* received = std::get_if<Received<typename Alphabet::Message>>(&event))
    engine_->overhear(Codec::erase(received->message), false);
  if (const auto* asked = std::get_if<Requested<typename Alphabet::Request>>(&event))
    engine_->overhear(Codec::erase(asked->request), true);
}

// Calls post(sender, message) for each message that leaves in place of this one.
template <class P>
template <class Message, class Post>
void World<P>::intercept(byzantine::Envelope envelope, Message message, const Post& post) {
  using Kind = byzantine::Outgoing::Kind;
  const MessageKind kind = kind_of_message(message);
  envelope.name = kind.name;
  if constexpr (requires { unseal(message); }) {
    if (kind.name == "sealed") envelope.name = kind.wrapped;
  }
  envelope_ = &envelope;
  engine_->sends(envelope);
  if (!engine_->may_alter(envelope)) {
    post(envelope.from.node, std::move(message));
  } else {
    for (const auto& out : engine_->alter(envelope, P::Byzantine::erase(message))) {
      const std::size_t first = traced_.sent.size();
      const Message sent =
          out.kind == Kind::altered ? P::Byzantine::restore(out.message, message) : message;
      out.kind == Kind::omitted ? withhold("omitted") : post(out.sender, Message(sent));
      if (!options_.listener || out.kind == Kind::untouched) continue;
      trace_alteration(first, to_text(message), out.kind == Kind::omitted ? "" : to_text(sent),
                       out.sender);
    }
  }
  envelope_ = nullptr;
}

// Calls post() unless the round of the intercepted message cuts the message off.
template <class P>
template <class Post>
void World<P>::route(bool to_second_copy, const Post& post) {
  if constexpr (is_byzantine) {
    const std::size_t first = traced_.sent.size();
    const auto passage =
        envelope_ ? engine_->route(*envelope_, to_second_copy) : byzantine::Passage();
    if (passage.cut) {
      ++channels_.counts.sent;
      channels_.count_loss(&LostMessages::cut);
      withhold("cut");
    } else {
      round_delay_ = passage.delay;
      post();
    }
    for (std::size_t i = first; i < traced_.sent.size(); ++i)
      traced_.sent[i].to_second_copy = to_second_copy;
  } else {
    post();
  }
}

template <class P>
void World<P>::withhold(const char* reason) {
  ++next_message_;
  if (options_.listener)
    traced_.sent.push_back({next_message_, envelope_->to, envelope_->name, std::nullopt, reason});
}

template <class P>
void World<P>::trace_alteration(std::size_t first, const std::string& original, std::string altered,
                                NodeId sender) {
  if (sender != traced_.node && !altered.empty()) altered += " as " + display_name(sender);
  for (std::size_t i = first; i < traced_.sent.size(); ++i) {
    traced_.sent[i].original = original;
    traced_.sent[i].altered = altered;
  }
}

}  // namespace lockstep::sim
