#include "sim/search/guided/observer.hpp"

#include <algorithm>
#include <bit>

#include "core/base/digest.hpp"
#include "core/base/random.hpp"

namespace lockstep::sim::guided {
namespace {

using hosted::JsonTree;
using hosted::Payload;
using Fields = std::map<std::string, JsonTree>;

constexpr std::uint32_t max_observed_steps = 400;  // later ones are too expensive to reach again

enum class Relation : std::uint8_t { equal, less, greater, different, unknown };

Relation relation_of(const JsonTree& value, const JsonTree& known) {
  if (value.kind != known.kind) return Relation::different;
  if (value.scalar != known.scalar) {
    if (value.kind != JsonTree::Kind::number) return Relation::different;
    return value.integer() < known.integer() ? Relation::less : Relation::greater;
  }
  for (std::size_t i = 0; i < std::min(value.items.size(), known.items.size()); ++i) {
    const Relation relation = relation_of(value.items[i], known.items[i]);
    if (relation != Relation::equal) return relation;
  }
  if (value.items.size() == known.items.size()) return Relation::equal;
  return value.items.size() < known.items.size() ? Relation::less : Relation::greater;
}

// With `own`, the node has sent or written the payload, so its fields replace the known ones.
std::uint64_t abstract_payload(const Payload& payload, Fields& known, bool own) {
  Digest digest;
  digest.bytes(payload.type);
  JsonTree body = JsonTree::parse(payload.body).value_or(JsonTree());
  for (JsonTree& field : body.items) {
    if (field.key == "signer" || field.key == "signature") continue;
    const auto before = known.find(field.key);
    digest.word(static_cast<std::uint64_t>(field.kind));
    digest.word(static_cast<std::uint64_t>(
        before == known.end() ? Relation::unknown : relation_of(field, before->second)));
    if (own) std::swap(known[field.key], field);
  }
  return digest.value();
}

std::uint64_t abstract_event(const hosted::Event& event, Fields& known) {
  if (const auto* received = std::get_if<Received<Payload>>(&event))
    return abstract_payload(received->message, known, false);
  return event.index();
}

// Ignores the order and the number of effects, which would make every batch size a new situation.
std::uint64_t abstract_effects(const hosted::Effects& effects, Fields& known) {
  std::set<std::uint64_t> kinds;
  const Payload* previous = nullptr;
  const auto add = [&](const Payload& payload) {
    if (previous == nullptr || *previous != payload)
      kinds.insert(abstract_payload(payload, known, true));
    previous = &payload;
  };
  for (const hosted::Effect& effect : effects) {
    if (const auto* send = std::get_if<Send<Payload>>(&effect)) add(send->message);
    if (const auto* notify = std::get_if<Notify<Payload>>(&effect)) add(notify->notice);
    if (const auto* persist = std::get_if<Persist<Payload>>(&effect)) add(persist->records.back());
    kinds.insert(effect.index());
  }
  std::uint64_t hash = 0;
  for (const std::uint64_t kind : kinds) hash = mix_seed(hash, kind);
  return hash;
}

// To the nearest power of two, in milliseconds.
Duration rounded_timeout(Duration timeout) {
  const auto count = static_cast<std::uint64_t>(timeout.ns() / 700'000);
  return milliseconds(static_cast<std::int64_t>(std::bit_floor(count)));
}

}  // namespace

void Observer::stepped(Instant now, NodeId node, const hosted::Machine& machine,
                       const hosted::Event& event, const hosted::Effects& effects) {
  if (++steps_ > max_observed_steps) return;
  for (const hosted::Effect& effect : effects) {
    const auto* set = std::get_if<SetTimer<hosted::Timer>>(&effect);
    if (set != nullptr && set->at - now >= milliseconds(1))
      observation_.timeouts.insert(rounded_timeout(set->at - now));
  }
  if (effects.empty()) return;
  Node& own = nodes_[node.value() - 1];
  Digest step;
  step.bytes(machine.status().role);
  step.word(abstract_event(event, own.fields));
  step.word(abstract_effects(effects, own.fields));
  const Moment moment{now.since_start(), node.value()};
  observation_.situations.emplace(step.value(), moment);
  observation_.situations.emplace(mix_seed(own.previous_step, step.value()), moment);
  own.previous_step = step.value();
}

}  // namespace lockstep::sim::guided
