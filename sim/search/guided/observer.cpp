#include "sim/search/guided/observer.hpp"

#include <algorithm>
#include <bit>
#include <string_view>
#include <utility>
#include <variant>

#include "core/base/digest.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::guided {
namespace {

using hosted::JsonTree;
using hosted::Payload;
using namespace std::string_view_literals;

constexpr std::uint32_t max_observed_steps = 400;  // later ones are too expensive to reach again

// To the nearest power of two, in milliseconds.
Duration rounded_timeout(Duration timeout) {
  const auto count = static_cast<std::uint64_t>(timeout.ns() / 700'000);
  return milliseconds(static_cast<std::int64_t>(std::bit_floor(count)));
}

}  // namespace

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

Observer::Observer(const Scenario& scenario)
    : declared_(scenario.format->byzantine.get()), nodes_(scenario.nodes) {}

void Observer::stepped(Instant now, NodeId node, const hosted::Machine&, const hosted::Event& event,
                       const hosted::Effects& effects) {
  if (++steps_ > max_observed_steps) return;
  const Moment moment{now.since_start(), node.value()}, change{moment.at, moment.node, true};
  const bool starts = std::holds_alternative<Started<Payload>>(event);
  if (starts) {
    for (auto& [type, output] : nodes_[node.value() - 1]) output.before_restart = true;
  }
  // The copies of a broadcast and relayed messages say nothing more about the node.
  const auto* received = std::get_if<Received<Payload>>(&event);
  const Payload* previous = received == nullptr ? nullptr : &received->message;
  for (const hosted::Effect& effect : effects) {
    if (const auto* set = std::get_if<SetTimer<hosted::Timer>>(&effect)) {
      if (set->at - now >= milliseconds(1))
        observation_.timeouts.insert(rounded_timeout(set->at - now));
    } else if (const auto* send = std::get_if<Send<Payload>>(&effect)) {
      if (starts) observation_.traits.sends_at_start = true;
      if (previous == nullptr || *previous != send->message)
        note_output(moment, "message " + note_phase(send->message), send->message);
      previous = &send->message;
    } else if (const auto* notify = std::get_if<Notify<Payload>>(&effect)) {
      note_output(change, "notice ", notify->notice);
    } else if (const auto* persist = std::get_if<Persist<Payload>>(&effect)) {
      for (const Payload& record : persist->records) note_output(change, "record ", record);
    }
  }
}

void Observer::note_output(Moment moment, const std::string& kind, const Payload& payload) {
  const std::string type = kind + payload.type;
  Output& previous = nodes_[moment.node - 1][type];
  JsonTree body = JsonTree::parse(payload.body).value_or(JsonTree());
  Digest digest;
  digest.bytes(type);
  digest.word(previous.before_restart ? 1 : 0);
  for (const JsonTree& field : body.items) {
    if (field.key == "signer"sv || field.key == "signature"sv) continue;
    const JsonTree* before = previous.body.find(field.key);
    digest.word(static_cast<std::uint64_t>(field.kind));
    digest.word(static_cast<std::uint64_t>(before == nullptr ? Relation::unknown
                                                             : relation_of(field, *before)));
  }
  observation_.situations.emplace(digest.value(), moment);
  previous = {std::move(body)};
}

std::string Observer::note_phase(const Payload& message) {
  if (declared_ == nullptr || !declared_->position) return {};
  byzantine::Position position;
  try {
    position = declared_->position(message);
  } catch (const hosted::MachineFailed&) {
    return {};  // the runs that need positions report this, so that their findings replay
  }
  const auto has = [](const std::vector<std::string>& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  if (!position.phase.empty() && !has(declared_->phases, position.phase)) return {};
  const std::string& phase = position.phase.empty() ? message.type : position.phase;
  std::vector<std::string>& seen = observation_.traits.phases;
  if (position.round && !has(seen, phase)) seen.push_back(phase);
  if (position.round == declared_->first_round) observation_.traits.opening_phases.insert(phase);
  return position.phase;
}

}  // namespace lockstep::sim::guided
