#include "sim/search/guided/probes.hpp"

#include <algorithm>
#include <cstdint>

#include "sim/hosted/fuzzing.hpp"
#include "sim/hosted/service/operations.hpp"

namespace lockstep::sim::guided {
namespace {

// Above the numbers of a workload's clients, and of all earlier probes.
std::uint64_t unused_client(const DraftFaults& faults) {
  std::uint64_t client = hosted::first_scenario_client;
  for (const DraftFault& fault : faults) {
    const Json& request = fault.parameters();
    if (request.contains("client") && request["client"].is_number_unsigned())
      client = std::max(client, request["client"].get<std::uint64_t>() + 1);
  }
  return client;
}

}  // namespace

bool accepts_probes(const hosted::Description& description) {
  // A probe belongs to no session, and knows nothing of the arguments of a ready-made object.
  return description.service && !description.service->open_clients && !description.byzantine &&
         description.service->models.at(0).is_linearizable() &&
         description.service->object == hosted::Service::Object::none;
}

Probes::Probes(const FaultWriter& writer) : FaultWriter(writer) {
  if (!accepts_probes(description_)) return;
  const hosted::Service& service = *description_.service;
  for (const hosted::PayloadType& type : service.operations)
    (service.is_read(type.name) ? reads_ : writes_).push_back(&type);
  if (service.kind == hosted::Service::Kind::custom || reads_.empty() || dice_.one_in(4)) return;
  // Every later read shows an append that was lost or applied twice. A put always has an effect.
  for (const char* name : {"put", "append"}) {
    if (const hosted::PayloadType* type = service.find(name)) writes_ = {type};
  }
}

void Probes::write(Duration at, const Names& nodes) {
  if (writes_.empty() || dice_.one_in(4)) add_request(DraftFault::at(at), nodes.front());
  if (writes_.empty()) return;
  const hosted::PayloadType& type = *dice_.pick(writes_);
  if (!description_.service->deduplicates) {
    for (const std::string& node : asks_all_ ? draw_some(nodes, 3) : Names{nodes.front()})
      send(at, {node}, type.name, draw_arguments(type));
  } else if (retries_ && !repeatable_.empty() && dice_.one_in(3)) {
    const auto& [name, arguments] = dice_.one_in(2) ? repeatable_.back() : dice_.pick(repeatable_);
    send(at, nodes, name, arguments);
  } else {
    Json arguments = draw_arguments(type);
    arguments["client"] = unused_client(sketch_.faults);
    arguments["serial"] = 1;
    send(at, nodes, type.name, arguments);
    repeatable_.emplace_back(type.name, std::move(arguments));
  }
}

void Probes::read(Duration at, const Names& nodes) {
  if (reads_.empty()) return;
  const hosted::PayloadType& type = *dice_.pick(reads_);
  const Json arguments = draw_arguments(type);
  send(at, draw_some(nodes, 7), type.name, arguments);
}

bool Probes::overwrites() const {
  return !reads_.empty() && std::any_of(writes_.begin(), writes_.end(),
                                        [](const auto* type) { return type->name == "put"; });
}

// All probes use the first key of a workload.
Json Probes::draw_arguments(const hosted::PayloadType& type) {
  const bool is_standard = description_.service->kind != hosted::Service::Kind::custom;
  Json arguments = Json::object();
  for (const hosted::Field& field : type.fields) {
    if (field.name == "client" || field.name == "serial") continue;
    const bool is_key = field.name == "key" && field.examples.empty();
    if (is_key && field.kind == hosted::Field::Kind::text) {
      arguments["key"] = hosted::Service::register_key;
    } else if (is_standard && field.name == "expected") {
      if (!last_value_.is_null()) arguments["expected"] = last_value_;
    } else {
      arguments[field.name] = hosted::draw_argument(sketch_, field, is_key ? 1 : next_serial());
    }
  }
  last_value_ = arguments.value("value", last_value_);
  return arguments;
}

void Probes::send(Duration at, const Names& nodes, const std::string& type, const Json& arguments) {
  Json::array_t who;
  for (const std::string& node : nodes) {
    Json receiver = hosted::fit_receiver(sketch_, type, node);
    if (std::ranges::count(who, receiver) == 0) who.push_back(std::move(receiver));
  }
  Parameters request;
  request.who(TargetList(who.size() == 1 ? std::move(who.front()) : Json(std::move(who))));
  for (const auto& [name, argument] : arguments.get_ref<const Json::object_t&>())
    request.with(name, argument);
  add_timed(DraftFault::at(at), type, std::move(request));
}

}  // namespace lockstep::sim::guided
