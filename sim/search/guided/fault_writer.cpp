#include "sim/search/guided/fault_writer.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/hosted/fuzzed_requests.hpp"
#include "sim/hosted/fuzzing.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

// A built-in protocol has no description, and gets the defaults.
const hosted::Description& description_or_default(const Protocol& protocol) {
  static const hosted::Description none;
  return protocol.format.definition ? protocol.format.definition->description() : none;
}

}  // namespace

void prefer_small_kinds(DraftSketch& sketch) {
  if (sketch.stage.kinds.empty() || sketch.dice.one_in(4)) return;
  for (const hosted::MachineKind& kind : sketch.stage.format->definition->description().kinds)
    sketch.scenario["kinds"][kind.name] = std::clamp(kind.nodes, kind.fewest(), kind.most());
  hosted::restore_kinds(sketch);
  sketch.scenario["nodes"] = sketch.stage.nodes;
}

FaultWriter::FaultWriter(DraftSketch& sketch, const Protocol& protocol,
                         const Strategies& strategies)
    : sketch_(sketch),
      attacks_(*protocol.attacks),
      description_(description_or_default(protocol)),
      strategies_(strategies) {}

bool FaultWriter::allows(FaultType type) const {
  const FaultKind* kind = find_kind(attacks_, type->key);
  return kind != nullptr && kind->on(sketch_.stage);
}

FaultTypes FaultWriter::allowed(FaultTypes types) const {
  std::erase_if(types, [&](FaultType type) { return !allows(type); });
  return types;
}

bool FaultWriter::uses(Strategy strategy, std::uint32_t rarity) {
  return dice_.one_in(rarity) && strategies_.has(strategy);
}

std::uint32_t FaultWriter::minority_size() const {
  const Stage& stage = sketch_.stage;
  return stage.format->byzantine ? tolerated_traitors(*stage.format, stage.nodes)
                                 : (stage.nodes - 1) / 2;
}

std::uint32_t FaultWriter::spare_nodes(const NodeKind& kind) const {
  if (kind.count == 0) return 0;
  return description_.fuzzing.needs_majority ? (kind.count - 1) / 2 : kind.count - 1;
}

std::vector<const DraftFault*> FaultWriter::permanent_crashes() const {
  std::vector<const DraftFault*> crashes;
  for (const DraftFault& fault : sketch_.faults) {
    if (fault.is(FaultType::crash) && !fault.has(FaultKey::length)) crashes.push_back(&fault);
  }
  return crashes;
}

bool FaultWriter::can_lose_node() const {
  const bool needs_quorum = description_.fuzzing.needs_majority;
  return allows(FaultType::crash) &&
         permanent_crashes().size() < (needs_quorum ? minority_size() : sketch_.stage.nodes - 1);
}

std::uint32_t FaultWriter::next_serial() {
  std::vector<const Json*> used;
  for (const DraftFault& fault : sketch_.faults) {
    for (const hosted::PayloadType& type : description_.requests) {
      if (fault.name() != type.name) continue;
      for (const Json& argument : fault.parameters()) used.push_back(&argument);
    }
  }
  for (;;) {
    const Json number = ++serial_, text = "v" + std::to_string(serial_);
    const auto is_serial = [&](const Json* one) { return *one == number || *one == text; };
    if (std::none_of(used.begin(), used.end(), is_serial)) return serial_;
  }
}

DraftFault FaultWriter::timing_of(Window window) {
  DraftFault timing = DraftFault::at(window.from);
  timing.set(FaultKey::length, window.length());
  return timing;
}

DraftFault FaultWriter::trigger(std::string subject, std::string event, Window window) {
  DraftFault timing = DraftFault::on({std::move(subject), std::move(event)}, window.from);
  timing.set(FaultKey::until, window.until);
  return timing;
}

Duration FaultWriter::draw_time(Window window) {
  return window.from + instant * (window.length().ns() / 1000 * dice_.below(1000) / 1000);
}

Names FaultWriter::draw_some(Names items, std::size_t most) {
  dice_.shuffle(items);
  items.resize(std::min(items.size(), most));
  return items;
}

std::vector<std::uint32_t> FaultWriter::draw_order_of_nodes() {
  std::vector<std::uint32_t> order(sketch_.stage.nodes);
  std::iota(order.begin(), order.end(), 1U);
  dice_.shuffle(order);
  return order;
}

Names FaultWriter::draw_names(std::size_t most) {
  std::vector<std::uint32_t> order = draw_order_of_nodes();
  order.resize(std::min(order.size(), most));
  Names names;
  names.reserve(order.size());
  for (const std::uint32_t node : order) names.push_back(node_name(node));
  return names;
}

Names FaultWriter::draw_types(std::size_t most) {
  Names types;
  types.reserve(description_.messages.size());
  for (const hosted::PayloadType& type : description_.messages) types.push_back(type.name);
  return draw_some(std::move(types), most);
}

void FaultWriter::append(DraftFault fault) {
  fault.put_last(FaultKey::length);  // reads better after the action
  sketch_.faults.push_back(std::move(fault));
}

void FaultWriter::add_timed(DraftFault timing, FaultType type, Parameters parameters) {
  timing.set_action(type, std::move(parameters));
  append(std::move(timing));
}

void FaultWriter::add_timed(DraftFault timing, std::string_view name, Parameters parameters) {
  timing.set_action(name, std::move(parameters));
  append(std::move(timing));
}

void FaultWriter::add(Window window, FaultType type, Parameters parameters) {
  add_timed(timing_of(window), type, std::move(parameters));
}

void FaultWriter::add_request(DraftFault timing, const std::string& node) {
  const auto types = hosted::fuzzed_requests(description_);
  if (types.empty()) return;
  const hosted::PayloadType& type = *dice_.pick(types);
  const bool asks_role = !attacks_.roles.empty() && dice_.one_in(3);
  Parameters request;
  request.who(TargetList(
      hosted::fit_receiver(sketch_, type.name, asks_role ? attacks_.roles.front() : node)));
  const std::uint32_t serial = next_serial();
  for (const hosted::Field& field : type.fields)
    request.with(field.name, hosted::draw_argument(sketch_, field, serial));
  add_timed(std::move(timing), type.name, std::move(request));
}

}  // namespace lockstep::sim::guided
