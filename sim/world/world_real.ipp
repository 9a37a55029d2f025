// The parts of a run on real nodes that depend on the protocol's types: the World's side of
// real_nodes.hpp, and the node's side of encoded_machine.hpp. Included by world.hpp.
#pragma once

#include "core/journal/describe.hpp"
#include "sim/world/encoded_machine.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

// A request without a default constructor can be simulated, but it cannot be decoded.
template <class T>
inline constexpr bool has_defaults = std::default_initializable<T>;
template <class... Ts>
inline constexpr bool has_defaults<std::variant<Ts...>> = (has_defaults<Ts> && ...);
template <class P>
inline constexpr bool runs_on_real_nodes = has_defaults<typename P::Machine::Alphabet::Request>;

template <class P>
bool World<P>::decode_event(std::uint32_t n, std::string_view bytes, NodeEvent& event) {
  if constexpr (runs_on_real_nodes<P>) {
    if (wire::decode_into(bytes, event)) return true;
  }
  abort(n, "the node reported an event that this program cannot decode; build both again");
  return false;
}

template <class P>
bool World<P>::start_real(std::uint32_t n, std::uint64_t seed, Records& records) {
  const auto bytes = real_->start(n, seed);
  NodeEvent event;
  if (!bytes || !decode_event(n, *bytes, event)) return false;
  records = std::move(std::get<0>(event).records);
  return true;
}

template <class P>
void World<P>::deliver_real(const ForNode& item) {
  std::string bytes;
  if constexpr (runs_on_real_nodes<P>) wire::encode(item.event, bytes);
  real_->deliver(item.node, std::move(bytes), item.message);
}

template <class P>
void World<P>::repeat(std::uint32_t n, std::string_view bytes, std::uint64_t message) {
  NodeEvent event;
  if (!decode_event(n, bytes, event)) return;
  if (message != 0) ++channels_.counts.delivered;
  step_node(n, event, message);
}

template <class P>
bool World<P>::confirm_real_effects() {
  return real_->confirm(journal::digest_of(effects_));
}

// The node has carried out its effects, except for answers: the clients are here.
template <class P>
void World<P>::note_real_effects(std::uint32_t n) {
  for (auto& effect : effects_) {
    if (auto* reply = std::get_if<Answer<typename Alphabet::Reply>>(&effect))
      answer(n, reply->id, std::move(reply->reply));
    const auto* send = std::get_if<Send<typename Alphabet::Message>>(&effect);
    if (send == nullptr) continue;
    for (const TracedSend& copy :
         real_->sent(send->to.value() - 1, traced_name(send->message), next_message_)) {
      if (options_.listener) traced_.sent.push_back(copy);
      if constexpr (requires { watch_.sent(copy.id, n); }) {
        if (copy.lost.empty()) watch_.sent(copy.id, n);
      }
    }
  }
}

template <class P>
void World<P>::abort(std::uint32_t n, std::string reason) {
  broke({"internal check", std::move(reason), id(n), now_});
  stop_ = true;
}

// REQUIRES: the scenario has the node's own config, and outlives this object.
template <class P>
class EncodedMachineOf final : public EncodedMachine {
 public:
  [[gnu::cold]] explicit EncodedMachineOf(const Scenario& scenario)
      : scenario_(scenario), config_(P::config(scenario)) {}

  [[gnu::cold]] std::vector<std::string> initial_records(NodeId node) const override {
    std::vector<std::string> encoded;
    const auto disks = P::initial_records(scenario_);
    if (disks.empty()) return encoded;
    for (const auto& record : disks[node.value() - 1]) wire::encode(record, encoded.emplace_back());
    return encoded;
  }

  [[gnu::cold]] std::optional<std::string> request(RequestId id,
                                                   std::string_view verb) const override {
    std::optional<typename A::Request> asked = P::tell(std::string(verb));
    if (!asked) return std::nullopt;
    std::string bytes;
    wire::encode(Event<A>(Requested<typename A::Request>{id, *std::move(asked)}), bytes);
    return bytes;
  }

  [[gnu::cold]] void make(NodeId node, std::uint64_t seed, std::uint32_t wiped) override {
    if constexpr (requires { P::make(node, scenario_, config_, seed, wiped); }) {
      machine_.emplace(P::make(node, scenario_, config_, seed, wiped));
    } else {
      machine_.emplace(P::make(node, scenario_, config_, seed));
    }
  }

  std::optional<std::uint64_t> step(Instant now, std::string_view bytes,
                                    std::vector<EncodedEffect>& out) override {
    Event<A> event;
    if (!wire::decode_into(bytes, event)) return std::nullopt;
    if (const auto* started = std::get_if<0>(&event)) {
      recovered_ = started->records.size();
      contents_.started(0, started->records);
    }
    if (const auto* persisted = std::get_if<Persisted>(&event))
      contents_.durable(0, persisted->upto);
    effects_.clear();
    machine_->step(now, event, effects_);
    const std::uint64_t digest = journal::digest_of(effects_);
    for (auto& effect : effects_) encode(effect, contents_, 0, out);
    return digest;
  }

  std::uint64_t obsolete_records() const override {
    if constexpr (requires { typename P::DiskContents; }) {
      return 0;  // the contents are rebuilt from the records at each start
    } else if constexpr (requires { machine_->released(); }) {
      const std::uint64_t below = machine_->released().value();
      return below == 0 ? 0 : recovered_ + below - 1;
    } else if constexpr (requires { machine_->obsolete(); }) {
      return machine_->obsolete();
    } else {
      return 0;
    }
  }

  using A = typename P::Machine::Alphabet;
  using Kind = EncodedEffect::Kind;

  static EncodedEffect& add(Kind kind, const auto& value, std::vector<EncodedEffect>& out) {
    EncodedEffect& added = out.emplace_back();
    added.kind = kind;
    wire::encode(value, added.bytes);
    return added;
  }

  static void encode(Effect<A>& effect, typename DiskContentsOf<P>::type& contents,
                     std::uint32_t node, std::vector<EncodedEffect>& out) {
    if (auto* send = std::get_if<Send<typename A::Message>>(&effect)) {
      contents.fill(node, send->message);
      EncodedEffect& added = add(Kind::send, send->message, out);
      const MessageKind kind = kind_of_message(send->message);
      added.to = send->to;
      added.name = kind.name;
      added.wrapped = kind.wrapped;
    } else if (const auto* set = std::get_if<SetTimer<typename A::Timer>>(&effect)) {
      EncodedEffect& added = add(Kind::set_timer, set->timer, out);
      added.epoch = set->epoch;
      added.at = set->at;
    } else if (const auto* cancel = std::get_if<CancelTimer<typename A::Timer>>(&effect)) {
      add(Kind::cancel_timer, cancel->timer, out);
    } else if (const auto* persist = std::get_if<Persist<typename A::Record>>(&effect)) {
      contents.persists(node, persist->records);
      for (const auto& record : persist->records) add(Kind::persist, record, out);
    } else {
      out.emplace_back().bytes = to_text(effect);
    }
  }

 private:
  const Scenario& scenario_;
  const typename P::Config config_;
  std::optional<typename P::Machine> machine_;
  typename DiskContentsOf<P>::type contents_;
  Effects<A> effects_;
  std::uint64_t recovered_ = 0;
};

}  // namespace lockstep::sim
