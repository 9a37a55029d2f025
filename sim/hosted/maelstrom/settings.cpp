#include "sim/hosted/maelstrom/settings.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "sim/check/isolation/isolation.hpp"
#include "sim/hosted/maelstrom/services.hpp"
#include "sim/hosted/maelstrom/topology.hpp"
#include "sim/hosted/maelstrom/workload.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim::maelstrom {

namespace {

std::vector<Value> items_of(Reader& config, const char* name, key::About about) {
  const auto list = key::take(config, name, "list", about);
  return list ? list->items() : std::vector<Value>();
}

void read_script(Reader& config, Settings& settings) {
  const auto workload = make_workload(settings);
  for (const Value& item :
       items_of(config, "script",
                "Requests at fixed times, in place of `rate`. Values that `kafka` or transactions "
                "write to one key must be unique. Example: `[{\"at\": \"1 s\", \"client\": 2, "
                "\"request\": {\"type\": \"read\"}}]`.")) {
    if (settings.rate) config.fail("rate", "a rate and a script exclude each other; keep one");
    Reader line = item.object();
    PlannedRequest planned;
    planned.at = Instant() + key::get(line, "at", key::duration, "The time of the request.");
    std::uint32_t client = 1;
    key::read(line, "client", key::Integer{1, settings.clients, "`concurrency`"}, client,
              "Client 1 talks to `n0`, client 2 to `n1`, and so on in turn.");
    planned.client = client - 1;
    const Value request = key::need(line, "request", "object", "The body of the request.");
    planned.body = Body::parse(request.json().dump());
    if (!workload->admit(planned.body)) {
      request.fail(
          fmt::format("is not a request of the {} workload, or writes a value again that "
                      "must be unique; see docs/reference/maelstrom.md",
                      settings.workload));
    }
    line.finish();
    settings.script.push_back(std::move(planned));
  }
}

void read_operations(Reader& config, Settings& settings) {
  std::vector<std::string>& chosen = settings.operations;
  for (const Value& item :
       items_of(config, "operations",
                {"For `lin-kv`: `write`, and `read` or `cas` or both.", "all three"}))
    chosen.push_back(operation_names()[item.choice(operation_names())]);
  if (chosen.empty()) return;
  if (settings.workload != "lin-kv")
    config.fail("operations", "only the workload lin-kv has a choice of operations; leave it out");
  const auto writes = std::count(chosen.begin(), chosen.end(), "write");
  if (writes == 0 || writes == std::ssize(chosen))
    config.fail("operations", "no written value could be checked; choose write, and read or cas");
}

// The list may be longer than the cluster, because the shrinker removes nodes.
void read_node_names(Reader& config, Settings& settings) {
  std::vector<std::string>& names = settings.node_names;
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  for (const Value& item :
       items_of(config, "node_names", {"A name for each node.", "`n0`, `n1` and so on"})) {
    const std::string name = item.string();
    if (name.empty() || name.size() > 64 || !std::all_of(name.begin(), name.end(), is_plain))
      item.fail(excerpt(name) +
                " cannot name a node; use up to 64 letters, digits, '.', '-' and '_'");
    if (number_in(name, 'c') || is_service(name) ||
        std::count(names.begin(), names.end(), name) > 0)
      item.fail(excerpt(name) +
                " already names a node, a client or a service; choose another name");
    names.push_back(name);
  }
  if (names.empty()) return;
  if (names.size() < settings.nodes)
    config.fail("node_names",
                fmt::format("there are {} nodes; give a name for each", settings.nodes));
  names.resize(settings.nodes);
}

}  // namespace

const std::vector<std::string>& operation_names() {
  static const std::vector<std::string> names{"read", "write", "cas"};
  return names;
}

std::string Settings::name_of(std::uint32_t node) const {
  return node_names.empty() ? node_name(node) : node_names[node];
}

std::optional<std::uint32_t> Settings::node_named(const std::string& name) const {
  const auto place = std::find(node_names.begin(), node_names.end(), name) - node_names.begin();
  const std::uint32_t node =
      node_names.empty() ? number_in(name, 'n').value_or(nodes) : static_cast<std::uint32_t>(place);
  return node < nodes ? std::optional(node) : std::nullopt;
}

Settings read_settings(Reader& config, std::uint32_t nodes) {
  if (nodes > most_nodes)
    config.fail(fmt::format("each node is a process; use at most {} nodes", most_nodes));
  Settings settings;
  settings.nodes = nodes;
  settings.command.arguments = {key::get(
      config, "bin", key::string, "Path of the program, absolute or relative to the scenario.")};
  for (const Value& item : items_of(config, "args",
                                    "Arguments of the program. One that begins with `./` or `../` "
                                    "may name a file relative to the scenario."))
    settings.command.arguments.push_back(item.string());
  key::read(config, "cpu_limit", key::positive_duration, settings.command.cpu_limit,
            "Processor time for which a node may compute without waiting.");
  key::read(config, "preempt", key::ratio, settings.command.preemption,
            "Probability that a [thread is preempted](reference/maelstrom.md#races-inside-a-node) "
            "at a read or write.");
  key::read(config, "real_time", key::boolean, settings.real_time,
            "Run without the supervisor. Such a run cannot be repeated.");
  key::read(config, "message_limit", key::Integer{1, 100'000'000}, settings.message_limit,
            "Number of messages that a node may send in one second.");

  const auto& workloads = workload_names();
  settings.workload =
      key::get(config, "workload", key::OneOf{&workloads}, "The Maelstrom workload.");
  settings.clients = nodes;
  key::read(config, "concurrency", key::Integer{1, most_clients}, settings.clients,
            {"Number of clients.", "one per node"});
  key::read(config, "rate", key::rate, settings.rate,
            "Rate of generated requests. A test has at most a million requests.");
  key::read(config, "timeout", key::positive_duration, settings.timeout,
            {"Time for which a client waits for a reply.", "as for `--timeout`"});
  const auto& topologies = topology_names();
  settings.topology = topologies.front();
  key::read(config, "topology", key::OneOf{&topologies}, settings.topology,
            "The neighbours in the workload `broadcast`.");
  key::read(config, "key_count", key::Integer{1, 100'000}, settings.key_count,
            {"Number of keys in use at a time.", "as for `--key-count`"});
  key::read(config, "max_txn_length", key::Integer{1, 1000}, settings.max_txn_length,
            "Maximum number of operations in a transaction.");
  key::read(config, "max_writes_per_key", key::Integer{1, 1'000'000'000},
            settings.max_writes_per_key, "Number of writes after which a key is replaced.");

  key::read(config, "availability", key::ratio, settings.availability,
            "Fraction of the requests that must succeed.");
  constexpr key::About about_models =
      "Isolation levels of transactions. Prefer `expect.consistency`.";
  key::declare_default(config, "consistency_models", "list", settings.consistency_models,
                       about_models);
  const std::vector<Value> models = items_of(config, "consistency_models", about_models);
  if (!models.empty()) settings.consistency_models.clear();
  for (const Value& model : models)
    settings.consistency_models.push_back(model_names()[model.choice(model_names())]);
  key::read(config, "repeat", key::ratio, settings.repeat,
            "For `g-set` and `broadcast`: the fraction of additions that [repeat an earlier "
            "value](reference/maelstrom.md#repeated-values).");
  if (!settings.repeat.never() && settings.workload != "g-set" && settings.workload != "broadcast")
    config.fail("repeat", "only the workloads g-set and broadcast repeat values; leave it out");
  read_operations(config, settings);
  read_node_names(config, settings);
  read_script(config, settings);
  config.finish();
  return settings;
}

std::optional<std::string> program_problem(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    return path + " is not a file; give the path of the node's program";
  if (access(path.c_str(), X_OK) != 0) return path + " is not executable; run chmod +x on it";
  return std::nullopt;
}

}  // namespace lockstep::sim::maelstrom
