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
#include "sim/scenario/reader.hpp"

namespace lockstep::sim::maelstrom {

namespace {

std::vector<Value> items_of(Reader& config, const std::string& key) {
  const auto list = config.take(key);
  return list ? list->items() : std::vector<Value>();
}

void read_script(Reader& config, Settings& settings) {
  const auto workload = make_workload(settings);
  for (const Value& item : items_of(config, "script")) {
    if (settings.rate) config.fail("rate", "a rate and a script exclude each other; keep one");
    Reader line = item.object();
    PlannedRequest planned;
    planned.at = Instant() + line.need("at").duration();
    planned.client = static_cast<std::uint32_t>(line.integer("client", 1, 1, settings.clients) - 1);
    const Value request = line.need("request");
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
  for (const Value& item : items_of(config, "operations"))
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
  for (const Value& item : items_of(config, "node_names")) {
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
  settings.command.arguments = {config.need("bin").string()};
  for (const Value& item : items_of(config, "args"))
    settings.command.arguments.push_back(item.string());
  settings.command.cpu_limit = config.positive_duration("cpu_limit", settings.command.cpu_limit);
  settings.command.preemption = config.ratio("preempt", {});
  settings.real_time = config.boolean("real_time", false);
  settings.message_limit = config.integer("message_limit", settings.message_limit, 1, 100'000'000);

  settings.workload = workload_names()[config.need("workload").choice(workload_names())];
  settings.clients =
      static_cast<std::uint32_t>(config.integer("concurrency", nodes, 1, most_clients));
  if (const auto rate = config.take("rate")) settings.rate = rate->rate();
  if (const auto timeout = config.take("timeout")) settings.timeout = timeout->positive_duration();
  settings.topology = topology_names()[config.choice("topology", topology_names(), 0)];
  if (const auto keys = config.take("key_count")) settings.key_count = keys->integer(1, 100'000);
  settings.max_txn_length = config.integer("max_txn_length", settings.max_txn_length, 1, 1000);
  settings.max_writes_per_key =
      config.integer("max_writes_per_key", settings.max_writes_per_key, 1, 1'000'000'000);

  settings.availability = config.ratio("availability", {});
  const std::vector<Value> models = items_of(config, "consistency_models");
  if (!models.empty()) settings.consistency_models.clear();
  for (const Value& model : models)
    settings.consistency_models.push_back(model_names()[model.choice(model_names())]);
  settings.repeat = config.ratio("repeat", {});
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
