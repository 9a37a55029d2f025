#include "sim/scenario/processors.hpp"

#include <algorithm>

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
  const std::pair<const char*, Duration*> keys[] = {{"step", &costs.step},
                                                    {"request", &costs.request},
                                                    {"signature", &costs.signature},
                                                    {"verification", &costs.verification},
                                                    {"send", &costs.send},
                                                    {"receive", &costs.receive},
                                                    {"sync", &costs.sync}};
  for (const auto& [key, cost] : keys) {
    if (const auto value = reader.take(key)) *cost = read_cost(*value);
  }
  if (const auto value = reader.take("byte")) costs.byte_ps = read_picoseconds(*value);
  for (const auto& [type, value] : reader.object("message_types").value().members()) {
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
  if (const auto cores = reader.take("cores"))
    hardware.cores = static_cast<std::uint32_t>(cores->integer(1, max_cores));
  if (const auto speed = reader.take("speed")) {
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
  if (const auto name = reader.take("costs")) processors->costs = load_costs(*name, context.format);
  read_costs(reader, context.format, processors->costs);
  const Processors::Override hardware = read_hardware(reader);
  processors->cores = hardware.cores;
  processors->speed = hardware.speed.value_or(1);
  if (const auto hosts = reader.take("hosts")) {
    processors->hosts = static_cast<std::uint32_t>(hosts->integer(1, 1'000'000));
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
