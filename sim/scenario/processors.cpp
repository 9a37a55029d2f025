#include "sim/scenario/processors.hpp"

#include <algorithm>

#include "sim/scenario/key.hpp"
#include "sim/scenario/read_files.hpp"

namespace lockstep::sim {
namespace {

// With these limits, the cost of a step stays far inside int64.
constexpr Duration max_cost = seconds(10);
constexpr std::int64_t max_byte_ps = 1'000'000'000;
constexpr double min_speed = 0.001, max_speed = 1000;

Duration read_cost(const Value& value) {
  const Duration cost = value.duration();
  if (cost > max_cost) value.fail("is above 10 s; write a lower cost, such as \"50 us\"");
  return cost;
}

struct CostType {
  using Read = Duration;
  static key::Form form() { return key::duration.form(); }
  static Duration read(const Value& value) { return read_cost(value); }
  static Json show(Duration cost) { return key::show_duration(cost); }
};

// A duration has whole nanoseconds, but a byte often costs less than one.
std::int64_t read_picoseconds(const Value& value) {
  const std::string text = value.json().is_string() ? value.string() : "";
  std::optional<Duration> thousandfold;
  if (text.ends_with("ns")) {
    thousandfold = parse_duration(text.substr(0, text.size() - 2) + "us");
    if (!thousandfold) value.fail("needs a number with at most three decimals, as in \"0.25 ns\"");
  }
  const std::int64_t picoseconds = thousandfold ? thousandfold->ns() : read_cost(value).ns() * 1000;
  if (picoseconds > max_byte_ps)
    value.fail("is above 1 ms; write a lower cost, such as \"0.5 ns\"");
  return picoseconds;
}

// Keeps the costs that the object does not name.
void read_costs(Reader& reader, const ProtocolFormat& format, ProcessorCosts& costs) {
  key::read(reader, "step", CostType(), costs.step, "Serial cost of each step.");
  key::read(reader, "request", CostType(), costs.request,
            "Serial cost of a step that handles a request.");
  key::read(reader, "signature", CostType(), costs.signature,
            "Serial cost of each signature that a step makes.");
  key::read(reader, "verification", CostType(), costs.verification,
            "Parallel cost of each signature that a step verifies.");
  key::read(reader, "send", CostType(), costs.send,
            "Parallel cost of sending a message, request or reply over the network.");
  key::read(reader, "receive", CostType(), costs.receive,
            "Parallel cost of receiving a message, request or reply from the network.");
  key::read(reader, "sync", CostType(), costs.sync,
            "Parallel cost of each completed sync of the disk.");
  if (const auto value = key::take(reader, "byte", "duration",
                                   {"Parallel cost of each encoded byte that is sent or received. "
                                    "From `\"0.001 ns\"` to `\"1 ms\"`.",
                                    "no cost"}))
    costs.byte_ps = read_picoseconds(*value);
  const Reader types = key::object(reader, "message_types",
                                   {"Serial cost of a step that handles a message of the given "
                                    "type, as in `{ \"append_entries\": \"10 us\" }`.",
                                    "no cost"});
  for (const auto& [type, value] : types.value().members()) {
    require_message(type, value, format);
    costs.message_types[type] = read_cost(value);
  }
}

ProcessorCosts load_costs(const Value& name, const ProtocolFormat& format) {
  const Document document = Document::load(find_file(name));
  Reader file(document);
  (void)file.string("source", "");
  const std::string protocol = file.string("protocol", format.name);
  if (protocol != format.name)
    name.fail("has the costs of the protocol " + in_quotes(protocol) + ", not those of " +
              format.name + "; run `lockstep calibrate` for this protocol");
  ProcessorCosts costs;
  read_costs(file, format, costs);
  file.finish();
  return costs;
}

Processors::Override read_hardware(Reader& reader) {
  Processors::Override hardware;
  key::read(reader, "cores", key::Integer{1, max_cores}, hardware.cores,
            {"Cores of each host.", "one, or as in the platform"});
  if (const auto speed = key::take(reader, "speed", "number",
                                   {"Divides all costs. From 0.001 to 1000.", "unchanged"})) {
    hardware.speed = speed->json().is_number() ? speed->json().get<double>() : 0;
    if (*hardware.speed < min_speed || *hardware.speed > max_speed)
      speed->fail("must be a number from 0.001 to 1000; write 2 for twice the speed");
  }
  return hardware;
}

}  // namespace

std::shared_ptr<const Processors> read_processors(Reader& top, const ParseContext& context) {
  const bool present = top.has("processors");
  Reader reader = top.object("processors");
  if (!present && !top.has("servers")) return nullptr;
  auto processors = std::make_shared<Processors>();
  if (const auto name =
          key::take(reader, "costs", "path",
                    "Path of a file with any of the costs, as [`calibrate`](how-to/calibrate.md) "
                    "writes it. The scenario's costs override them."))
    processors->costs = load_costs(*name, context.format);
  read_costs(reader, context.format, processors->costs);
  const Processors::Override hardware = read_hardware(reader);
  processors->cores = hardware.cores;
  processors->speed = hardware.speed.value_or(1);
  if (const auto hosts =
          key::read(reader, "hosts", key::Integer{1, 1'000'000}, processors->hosts,
                    {"Number of hosts whose cores the nodes share, in turn. Each node keeps its "
                     "own link and disk. Cannot be combined with a platform.",
                     "one for each node"})) {
    if (!context.network->platform.empty())
      hosts->fail("cannot be combined with a platform; place the nodes with network.hosts");
  }
  reader.finish();

  for (const auto& [name, server] : top.object("servers").value().members()) {
    const auto value = server.object().take("processor");
    if (!value) continue;
    if (!present)
      value->fail("has no effect while computing is free; add 'processors' with some costs");
    Reader own = value->object();
    const Processors::Override later = read_hardware(own);
    own.finish();
    for (const NodeId node : servers_named(name, server, context.nodes)) {
      Processors::Override& settings = processors->servers[node];
      if (later.cores) settings.cores = later.cores;
      if (later.speed) settings.speed = later.speed;
    }
  }
  return present ? processors : nullptr;
}

void require_processors_for_faults(Reader& top, const Scenario& scenario) {
  if (scenario.processors || !has_fault<SlowProcessor>(scenario)) return;
  for (const Value& fault : top.need("faults").items()) {
    if (const auto slow = fault.object().take("slow_processor"))
      slow->fail_at_key("has no effect while computing is free; add 'processors' with some costs");
  }
  top.fail("faults", "'slow_processor' needs 'processors'");  // a draft's faults are not written
}

Duration time_for_a_round(const Processors& processors, std::uint32_t nodes) {
  const ProcessorCosts& costs = processors.costs;
  Duration handling = costs.request;
  for (const auto& [type, cost] : costs.message_types) handling = std::max(handling, cost);
  const Duration one = costs.step + handling + costs.signature + costs.verification * 2 +
                       costs.send + costs.receive + costs.sync + Duration(costs.byte_ps);
  double speed = processors.speed;
  for (const auto& [node, own] : processors.servers)
    speed = std::min(speed, own.speed.value_or(speed));
  const std::uint32_t sharing = (nodes - 1) / processors.hosts.value_or(nodes) + 1;
  const double total = static_cast<double>(one.ns()) * nodes * sharing / speed;
  return Duration(static_cast<std::int64_t>(std::min(total, 1e12)));
}

}  // namespace lockstep::sim
