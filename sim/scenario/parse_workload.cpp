#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "sim/base/file_extension.hpp"
#include "sim/scenario/file_workload.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/protocol_keys.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint32_t most_pipeline = 100'000;
constexpr std::uint32_t no_limit = std::numeric_limits<std::uint32_t>::max();
constexpr std::uint32_t most_keys = 1'000'000;
constexpr std::uint32_t most_value_bytes = 16 * 1024 * 1024;
constexpr key::Integer weight_in_mix{0, 1'000'000};
constexpr std::uint64_t most_preloaded_bytes = 256 * 1024 * 1024;

void read_mix(Reader& reader, const ProtocolFormat& format, Workload& workload) {
  if (key::recording != nullptr) {
    Json usual;
    for (const auto& [verb, weight] : workload.mix) usual[verb] = weight;
    key::declare_default(
        reader, "mix", "object", usual,
        "Relative weights of the protocol's operations. Raft has `put`, `get`, `delete`, "
        "`append` and `cas`, the Lamport log `post`, the elections `put`, and `store` "
        "[more operations](protocols/store.md#workloads). A file search has `search` and "
        "`fetch`, and a fetched file becomes a further copy.");
    for (const std::string& verb : format.operations)
      key::declare(reader, "mix." + verb, weight_in_mix, "Relative weight of this operation.");
  }
  const auto mix = reader.take("mix");
  if (!mix) return;
  const Value& value = *mix;
  workload.mix.clear();
  std::uint32_t total = 0;
  for (const auto& [verb, weight] : value.members()) {
    if (std::find(format.operations.begin(), format.operations.end(), verb) ==
        format.operations.end()) {
      weight.fail_at_key("unknown operation " + in_quotes(verb) + "; " +
                         suggestion(verb, format.operations));
    }
    workload.mix.emplace_back(verb, static_cast<std::uint32_t>(weight_in_mix.read(weight)));
    total += workload.mix.back().second;
  }
  const std::string example = takes_file_workload(format) ? "search" : "get";
  if (total == 0)
    value.fail("no operation has a weight above 0; add one, such as \"" + example + "\": 1");
}

// { "x": argument }, one key.
std::pair<std::string, Value> read_one_key(const Value& value) {
  auto members = value.members();
  if (members.size() != 1) value.fail("expected one key and its value, such as { \"x\": \"1\" }");
  return std::move(members.front());
}

void read_arguments(const Value& value, Operation& operation) {
  if (operation.verb == "post") {
    operation.value = value.string();
    return;
  }
  // A client's own operation of such a name has a value, and a poll may have an offset.
  const bool takes_message = operation.verb == "dequeue" || operation.verb == "poll";
  if (operation.verb == "get" || operation.verb == "delete" ||
      (takes_message && value.json().is_string())) {
    operation.key = value.string();
    return;
  }
  const auto [key, argument] = read_one_key(value);
  operation.key = key;
  if (operation.verb != "cas") {
    operation.value = argument.string();
    return;
  }
  const std::vector<Value> pair = argument.items();
  if (pair.size() != 2)
    argument.fail("expected two values, the old and the new one, such as [ \"1\", \"2\" ]");
  if (!pair[0].json().is_null()) operation.expected = pair[0].string();
  operation.value = pair[1].string();
}

Operation read_operation(Reader reader, const ParseContext& context) {
  const Value at =
      key::need(reader, "at", key::duration, "The time at which the operation starts.");
  if (at.duration() >= context.duration) {
    at.fail("not before the end of the scenario, " + to_text(context.duration) +
            "; make it earlier or the duration longer");
  }
  Operation operation = read_untimed_operation(std::move(reader), context);
  operation.at = Instant(at.duration().ns());
  return operation;
}

bool serves_get_and_put(const ProtocolFormat& format) {
  const auto serves = [&](const char* verb) {
    return std::count(format.operations.begin(), format.operations.end(), verb) > 0;
  };
  return serves("get") && serves("put");
}

// The core workloads of YCSB (Cooper et al., 2010), with a record's ten fields as one value.
void apply_preset(const Value& preset, const ProtocolFormat& format, Workload& workload) {
  constexpr std::uint32_t reads_of_100[] = {50, 95, 100};
  const std::uint32_t reads = reads_of_100[preset.choice({"ycsb-a", "ycsb-b", "ycsb-c"})];
  if (!serves_get_and_put(format)) {
    preset.fail("a preset needs the operations 'get' and 'put', which the protocol " + format.name +
                " does not serve; set 'mix', 'keys', 'zipf' and 'value_bytes' instead");
  }
  workload.mix = {{"put", 100 - reads}, {"get", reads}};
  workload.keys = 1000;
  workload.value_bytes = 1000;
  workload.ycsb_keys = true;
}

Ratio read_zipf_exponent(const Value& value) {
  const Json number = value.json().is_string()
                          ? Json::parse(value.json().get<std::string>(), nullptr, false)
                          : value.json();
  if (!number.is_number() || number.get<double>() < 0 || number.get<double>() > 4)
    value.fail("expected an exponent from 0 to 4, such as 0.99");
  return {static_cast<std::uint32_t>(std::lround(number.get<double>() * 1e6)), 1'000'000};
}

void read_pacing_of_clients(Reader& reader, Workload& workload) {
  key::read(reader, "think", key::duration, workload.think,
            "Pause between a response and the next operation in a closed loop. Cannot be combined "
            "with `rate`.");
  if (workload.rate && reader.has("think"))
    reader.fail("think",
                "'rate' (open loop) and 'think' (closed loop) exclude each other; keep one of rate "
                "and think");
  key::read(reader, "pipeline", key::Integer{1, most_pipeline}, workload.pipeline,
            "Maximum number of outstanding operations per client. Further operations queue in the "
            "client, which adds to their latency. With `rate` or with only a `script`, the default "
            "is unlimited.");
}

void read_load(Reader& reader, Workload& workload, bool has_clients) {
  key::read(reader, "rate", key::rate, workload.rate,
            "Total rate of operations, which then start at random times (an open loop). A workload "
            "without clients requires it.");
  if (has_clients) read_pacing_of_clients(reader, workload);
  key::read(reader, "keys", key::Integer{1, most_keys}, workload.keys,
            "Number of keys, or of files in a file search, named k1, k2 and so on.");
  key::read(reader, "value_bytes", key::Integer{1, most_value_bytes}, workload.value_bytes,
            "Minimum length of a written value, or the size of each file in a file search. Every "
            "value is unique.");
  if (const auto zipf =
          key::take(reader, "zipf", "number",
                    {"Exponent s of a Zipfian choice of keys, from 0 to 4. The probability of the "
                     "key with the number i is proportional to 1/i^s.",
                     "uniform keys"})) {
    workload.zipf = read_zipf_exponent(*zipf);
    workload.ycsb_keys = false;
  }
  key::read(reader, "operations", key::Integer{0, std::uint64_t{1} << 40}, workload.operations,
            {"Maximum total number of operations.", "unlimited"});
}

void read_connect(Reader& reader, const ParseContext& context, Workload& workload) {
  (void)reader.take("placement");  // read_network() reads it
  const auto connect = key::read(
      reader, "connect", key::choice("random", "nearest"), workload.connect,
      {"The [node to which a client sends](reference/scenarios.md#clients-in-regions) first.",
       "a random node"});
  if (!connect) return;
  if (workload.connect == Connect::nearest && !context.network->regions)
    connect->fail("no node is nearer than another without regions; set network.regions");
}

// The first key is the shared one, and each client has one of the others.
void read_conflict_rate(Reader& reader, const ProtocolFormat& format, Workload& workload) {
  const auto rate = key::read(
      reader, "conflict_rate", key::ratio, workload.conflict_rate,
      "Share of the operations that use the common key k1. Every other operation uses a key of its "
      "client that no other outstanding operation uses. Cannot be combined with `keys` or `zipf`.");
  if (!rate) return;
  for (const char* key : {"keys", "zipf"}) {
    if (reader.has(key))
      reader.fail(key, "'conflict_rate' chooses the keys too; keep one of them");
  }
  const hosted::Service* const service = hosted::service_of(format);
  if (format.operations == std::vector<std::string>{"post"} ||
      (service != nullptr && service->kind == hosted::Service::Kind::single_register))
    rate->fail("the protocol has no keys that could differ; leave this key out");
  workload.keys = workload.clients + 1;
}

void read_patience(Reader& reader, Workload& workload) {
  key::read(reader, "timeout", key::positive_duration, workload.timeout,
            "Timeout of an operation, after which its outcome is unknown.");
  key::read(reader, "attempt_timeout", key::positive_duration, workload.attempt_timeout,
            "Timeout of one attempt, after which the client retries at another node.");
  if (!reader.has("attempt_timeout"))
    workload.attempt_timeout = std::min(workload.attempt_timeout, workload.timeout);
  if (workload.attempt_timeout > workload.timeout) {
    reader.fail("attempt_timeout", "longer than the timeout of the operation, " +
                                       to_text(workload.timeout) + "; make it shorter");
  }
  key::read(reader, "backoff", key::range, workload.backoff,
            "Shortest and longest delay before a retry.");
  key::read(reader, "congestion_control", key::boolean, workload.congestion_control,
            {"Clients start fewer operations and retry later while replies are slow.",
             "on in a [throughput experiment](explanation/performance_model.md#overload)"});
  key::read(reader, "max_pause", key::duration, workload.max_pause,
            {"Longest pause that congestion control puts between operations or attempts. `\"0 s\"` "
             "turns the pauses off.",
             "[grows with `clients`](explanation/performance_model.md#very-many-clients)"});
}

void read_span(Reader& reader, const ParseContext& context, Workload& workload) {
  Duration start;
  key::read(reader, "start", key::duration, start, "Time at which the load starts.");
  workload.start = Instant(start.ns());
  if (workload.start.since_start() >= context.duration)
    reader.fail("start", "not before the end of the scenario, " + to_text(context.duration));
  std::optional<Duration> end;
  if (const auto stop = key::read(reader, "stop", key::duration, end,
                                  {"Time at which the load stops.", "the end of the run"})) {
    workload.stop = Instant(end->ns());
    if (*workload.stop <= workload.start)
      stop->fail("the load stops before it starts, at " + to_text(workload.start) +
                 "; make 'stop' later");
  }
}

void read_window(Reader& reader, const ParseContext& context, Workload& workload) {
  key::read(reader, "warm_up", key::duration, workload.warm_up,
            {"Time from `start` to the [measured window](reference/scenarios.md#measured-window).",
             "no window"});
  const auto window = key::take(reader, "window", key::positive_duration,
                                {"Length of the measured window.", "until the load stops"});
  if (!window && !reader.has("warm_up")) return;
  const Instant run_end = Instant() + context.duration;
  const Instant load_end = std::min(workload.stop.value_or(run_end), run_end);
  const Duration rest = load_end - (workload.start + workload.warm_up);
  if (rest <= Duration(0)) {
    reader.fail("warm_up", "leaves no time to measure before the load ends at " +
                               to_text(load_end) + "; make it shorter or the load longer");
  }
  workload.window = window ? window->positive_duration() : rest;
  if (*workload.window > rest) {
    reader.fail("window", "ends after the load, which ends at " + to_text(load_end) +
                              "; make it at most " + to_text(rest) + " or the load longer");
  }
}

// Writes each key once, at even intervals in the first half of the warm-up. Without this, reads of
// absent keys would have short replies and overstate the throughput.
void add_preload(const Reader& reader, Workload& workload) {
  if (std::uint64_t{workload.keys} * workload.value_bytes > most_preloaded_bytes) {
    reader.fail("keys",
                "preloading takes at most 256 MiB; lower 'keys' or 'value_bytes', or set "
                "'preload' to false");
  }
  const std::int64_t interval = workload.warm_up.ns() / 2 / workload.keys;
  for (std::uint32_t i = 0; i < workload.keys && workload.clients > 0; ++i) {
    const std::string number = std::to_string(i + 1);
    std::string value = "p" + number;
    value.resize(std::max<std::size_t>(value.size(), workload.value_bytes), '.');
    workload.script.push_back({workload.start + Duration(interval * i), 1 + i % workload.clients,
                               "put", "k" + number, std::move(value), std::nullopt});
  }
}

// The standard operations keep their usual weights, so that a sweep compares equal workloads.
void set_default_mix(const hosted::Service& service, Workload& workload) {
  std::erase_if(workload.mix, [&](const auto& entry) {
    return service.kind == hosted::Service::Kind::custom || service.find(entry.first) == nullptr;
  });
  for (const hosted::PayloadType& operation : service.operations) {
    const auto is_it = [&](const auto& entry) { return entry.first == operation.name; };
    if (std::none_of(workload.mix.begin(), workload.mix.end(), is_it))
      workload.mix.emplace_back(operation.name, 1);
  }
}

void restrict_to_one_key(const Reader& reader, Workload& workload) {
  if (reader.has("keys") && workload.keys > 1)
    reader.fail("keys", "the protocol serves a single register; set 'keys' to 1");
  workload.keys = 1;
  for (const Operation& operation : workload.script) {
    if (operation.key != workload.script.front().key)
      reader.fail("script", "the protocol serves a single register; use the same key in all steps");
  }
  for (Operation& operation : workload.script) operation.key = hosted::Service::register_key;
}

void read_sessions(Reader& reader, const ProtocolFormat& format, Workload& workload) {
  const hosted::Service* const service = hosted::service_of(format);
  if (const auto move = key::take(reader, "move", key::ratio,
                                  {"Share of the operations for which the client of a service "
                                   "[moves to another node](reference/services.md#sessions).",
                                   "a quarter for a weak service, otherwise 0"})) {
    if (service == nullptr || service->open_clients || service->sticky || format.byzantine)
      move->fail_at_key("the clients of " + format.name + " choose their own nodes; leave it out");
    workload.move = move->ratio();
  }
  if (const auto poll = key::take(reader, "poll", key::positive_duration,
                                  "Interval of the reads that measure a service's [time to "
                                  "converge](reference/services.md#staleness).")) {
    if (service == nullptr || service->models.at(0).is_linearizable() || service->open_clients ||
        std::ranges::none_of(service->models, &hosted::ConsistencyModel::is_convergence))
      poll->fail_at_key(
          "only a weak store, set or counter with the standard client can be polled; leave it out");
    workload.poll = poll->positive_duration();
  }
  if (service != nullptr && service->sessions && workload.pipeline > 1)
    reader.fail("pipeline", "a session has one operation at a time; use more clients instead");
}

Workload read_requests_of_peers(Reader reader, const ParseContext& context) {
  Workload workload;
  if (reader.value().json().empty()) return workload;
  for (const char* key : {"clients", "think", "pipeline"}) {
    if (reader.has(key))
      reader.fail(key, "the protocol " + context.format.name +
                           " has no clients, and its peers make requests at the workload's "
                           "'rate'; leave this key out");
  }
  (void)reader.need("rate");
  workload.mix = {{"search", 1}};
  workload.value_bytes = 1024;
  read_load(reader, workload, /*has_clients=*/false);
  read_mix(reader, context.format, workload);
  read_span(reader, context, workload);
  const FileWorkload files = read_file_workload(reader, context.format, context.nodes);
  reader.finish();
  refuse_oversized_files(reader, workload, files, context.nodes, context.duration);
  return workload;
}

std::string how_to_declare_a_service(const ProtocolFormat& format) {
  if (!format.definition || format.name == "maelstrom") return {};
  const char* const declaration =
      format.program.empty()            ? "protocol.serves_register<service::Get, service::Put>()"
      : has_extension(format.program, ".py") ? "'service = Register(Get, Put)' in the Machine"
                                        : "the key 'service' in the description";
  return std::string(", or declare what the protocol serves, for example with ") + declaration +
         " (see docs/reference/services.md)";
}

}  // namespace

Operation read_untimed_operation(Reader reader, const ParseContext& context) {
  Operation operation;
  operation.client = read_client(
      key::need(reader, "client", "client", "The client that performs the operation."), context);
  for (const std::string& verb : context.format.operations) {
    const auto value = reader.take(verb);
    if (!value || verb == operation.verb) continue;  // a client may redefine an operation
    if (!operation.verb.empty()) {
      value->fail_at_key("two operations in one step, '" + operation.verb + "' and '" + verb +
                         "'; split it into two steps");
    }
    operation.verb = verb;
    const hosted::Service* const service = hosted::service_of(context.format);
    if (service != nullptr && service->kind == hosted::Service::Kind::custom) {
      Reader arguments = value->object();
      operation.value = context.format.read_arguments(verb, arguments, context.nodes);
      arguments.finish();
    } else {
      read_arguments(*value, operation);
    }
  }
  reader.finish();
  if (operation.verb.empty())
    reader.fail("the step has no operation; add one, " + suggestion("", context.format.operations));
  return operation;
}

Workload read_workload(Reader reader, const ParseContext& context) {
  if (takes_file_workload(context.format))
    return read_requests_of_peers(std::move(reader), context);
  Workload workload;
  if (!context.format.has_clients && !reader.value().json().empty())
    reader.fail("the protocol " + context.format.name + " has no clients; leave the workload out" +
                how_to_declare_a_service(context.format));
  if (!reader.value().json().empty()) (void)reader.need("clients");
  workload.clients = context.clients;
  const auto& operations = context.format.operations;
  const hosted::Service* const service = hosted::service_of(context.format);
  if (service != nullptr) set_default_mix(*service, workload);
  if (operations.size() == 1) workload.mix = {{operations.front(), 1}};
  const auto preset = key::take(reader, "preset", "name",
                                "A [YCSB workload](reference/scenarios.md#ycsb-presets).");
  if (preset) apply_preset(*preset, context.format, workload);
  read_load(reader, workload, /*has_clients=*/true);
  read_conflict_rate(reader, context.format, workload);
  read_connect(reader, context, workload);
  read_mix(reader, context.format, workload);
  read_sessions(reader, context.format, workload);
  read_patience(reader, workload);
  read_span(reader, context, workload);
  read_window(reader, context, workload);
  const bool can_preload = serves_get_and_put(context.format) &&
                           (service == nullptr || service->kind != hosted::Service::Kind::custom);
  bool preload = preset && can_preload;
  key::read(reader, "preload", key::boolean, preload,
            "Write every key once, at even intervals in the first half of the warm-up. At most 256 "
            "MiB. A `preset` turns this on by default.");
  if (preload && !can_preload)
    reader.fail("preload", "the protocol serves no key-value store or register; leave it out");
  if (key::recording != nullptr) declare_script_operations(reader, context.format);
  if (const auto script = key::take(reader, "script", "list", "Operations at fixed times.")) {
    for (const Value& item : script->items())
      workload.script.push_back(read_operation(item.object(), context));
  }
  reader.finish();
  if (service != nullptr && service->kind == hosted::Service::Kind::single_register)
    restrict_to_one_key(reader, workload);
  // A script alone is the whole workload.
  const bool asks_for_load = workload.rate || reader.has("think") || workload.operations || preset;
  const bool script_alone = !workload.script.empty() && !asks_for_load;
  if (script_alone) workload.operations = 0;
  // What comes at instants of its own waits for no answer to something else.
  if ((workload.rate || script_alone) && !reader.has("pipeline")) workload.pipeline = no_limit;
  if (service != nullptr && service->sessions) workload.pipeline = 1;
  if (preload) add_preload(reader, workload);
  return workload;
}

}  // namespace lockstep::sim
