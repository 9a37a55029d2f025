#include "sim/program/maelstrom/options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <sstream>

#include "sim/hosted/maelstrom/topology.hpp"
#include "sim/hosted/maelstrom/workload.hpp"
#include "sim/program/maelstrom/consistency_models.hpp"
#include "sim/program/maelstrom/nemesis.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim::maelstrom {

namespace {

using command_line::BadUsage;
using command_line::one_of;
using command_line::within;

// Without any latency, requests would never overlap. Maelstrom's own pipes take about this long.
constexpr Duration least_latency = microseconds(200);
constexpr double longest_seconds = 1'000'000;
constexpr std::int64_t most_nemesis_intervals = 2000;

Duration from_seconds(double count) { return microseconds(std::llround(count * 1e6)); }

std::vector<std::string> list_items(std::string text) {
  std::replace(text.begin(), text.end(), ',', ' ');
  std::istringstream words(text);
  std::vector<std::string> items;
  for (std::string word; words >> word;) items.push_back(word);
  return items;
}

command_line::Value comma_separated(std::vector<std::string>& to,
                                    const std::vector<std::string>& choices) {
  return command_line::read_by([&](const std::string& text) {
    for (const std::string& item : list_items(text)) one_of(to.emplace_back(), choices).take(item);
  });
}

void add_node_flags(command_line::Word& word, TestOptions& to) {
  command_line::Value count = within(to.node_count, 1, most_nodes);
  count.take = [&to, take = count.take](const std::string& text) {
    take(text);
    to.has_node_count = true;
    to.node_names.clear();
  };
  word.flag("--node-count N", count, "number of nodes, named n0, n1 and so on; overrides --nodes");
  command_line::Value names([&to](const std::string& text) {
    if (to.has_node_count) return;
    for (const std::string& name : list_items(text)) to.node_names.push_back(name);
    if (to.node_names.empty() || to.node_names.size() > most_nodes)
      throw command_line::BadValue(
          fmt::format("expected 1 to {} names, such as n1,n2,n3", most_nodes));
    to.node_count = static_cast<std::uint32_t>(to.node_names.size());
  });
  word.flag("--nodes NAMES", names, "comma-separated names of the nodes, such as n1,n2,n3");
  names.repeats = true;
  word.flag("-n, --node NAME", names, "the name of one node; may be repeated");
}

std::string fraction_text(double fraction) {
  return fmt::format("{}/1000000", std::llround(fraction * 1e6));
}

std::uint64_t client_count(const TestOptions& options) {
  std::string number = options.concurrency;
  const std::uint32_t factor = number.ends_with('n') ? options.node_count : 1;
  if (number.ends_with('n')) number.pop_back();
  try {
    return factor * command_line::read_whole(number, 1, most_clients / factor);
  } catch (const command_line::BadValue&) {
    throw BadUsage(
        fmt::format("--concurrency: expected 1 to {} clients, such as 10, or 2n for "
                    "two clients per node",
                    most_clients));
  }
}

std::string latency_text(const TestOptions& options) {
  const Duration mean = from_seconds(options.latency.value_or(0) / 1000);
  if (mean == Duration()) return to_text(least_latency);
  if (options.latency_dist == "uniform") return "uniform 0 ms.." + to_text(mean * 2);
  // Maelstrom sleeps for the remaining time rounded down to milliseconds, which is always one less
  // than the latency. Published results and the challenges' limits include this.
  if (options.latency_dist == "constant" && mean.ns() % milliseconds(1).ns() == 0)
    return "constant " + to_text(mean - milliseconds(1) + least_latency);
  return options.latency_dist + " " + to_text(mean);
}

// The program runs in another directory.
std::string absolute_if_file(const std::string& argument) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(argument, error)) return argument;
  return std::filesystem::absolute(argument).lexically_normal().string();
}

Json config_json(const TestOptions& options) {
  Json config{{"bin", absolute_if_file(options.bin)}};
  for (const std::string& argument : options.arguments)
    config["args"].push_back(absolute_if_file(argument));
  config["workload"] = options.workload;
  config["concurrency"] = client_count(options);
  if (const double rate = options.rate.value_or(5); rate > 0)
    config["rate"] = fmt::format("{} /s", std::max(std::round(rate * 1e4), 1.0) / 1e4);
  if (options.workload == "broadcast") config["topology"] = options.topology;
  if (options.availability) config["availability"] = fraction_text(*options.availability);
  if (!options.consistency_models.empty())
    config["consistency_models"] = options.consistency_models;
  if (options.key_count) config["key_count"] = *options.key_count;
  if (options.max_txn_length) config["max_txn_length"] = *options.max_txn_length;
  if (options.max_writes_per_key) config["max_writes_per_key"] = *options.max_writes_per_key;
  if (options.message_limit) config["message_limit"] = *options.message_limit;
  if (options.timeout) config["timeout"] = to_text(from_seconds(*options.timeout));
  if (options.cpu_limit) config["cpu_limit"] = to_text(from_seconds(*options.cpu_limit));
  if (options.real_time) config["real_time"] = true;
  if (!options.real_time)
    config["preempt"] = options.preempt ? fraction_text(*options.preempt) : "1/20";
  if (!options.operations.empty()) config["operations"] = options.operations;
  if (options.repeat) config["repeat"] = fraction_text(*options.repeat);
  if (!options.node_names.empty()) config["node_names"] = options.node_names;
  return config;
}

void add_maelstrom_flags(command_line::Word& word, TestOptions& to) {
  word.argument("[ARGUMENT]", to.arguments, "arguments for the program; put -- before its options");
  word.flag("--bin FILE", to.bin, "the program that runs a node").required = true;
  word.flag("-w, --workload NAME", one_of(to.workload, workload_names()),
            fmt::format("{}", fmt::join(workload_names(), ", ")));
  add_node_flags(word, to);
  word.flag("--time-limit SECONDS", within(to.time_limit, 0.001, longest_seconds),
            "how long clients make requests (default: 60)");
  word.flag("--rate N", within(to.rate, 0, 100'000), "requests per second (default: 5)");
  word.flag("--concurrency N", to.concurrency, "number of clients; 2n means two per node");
  word.flag("--latency MS", within(to.latency, 0, longest_seconds),
            "mean latency between nodes; 0 means 0.2 (default: 0)");
  word.flag("--latency-dist", one_of(to.latency_dist, {"constant", "uniform", "exponential"}),
            "distribution of the latency");
  word.flag("--nemesis FAULTS", comma_separated(to.nemesis, nemesis_names()),
            fmt::format("comma-separated faults: {}", fmt::join(nemesis_names(), ", ")));
  word.flag("--nemesis-interval SECONDS", within(to.nemesis_interval, 0.001, longest_seconds),
            "mean time until a fault starts or ends (default: 10)");
  word.flag("--availability FRACTION", command_line::read_by([&to](const std::string& text) {
              to.availability = text == "total" ? 1 : command_line::read_number(text, 0, 1);
            }),
            "fraction of the requests that must succeed, or total");
  word.flag("--consistency-models MODELS", model_list(to.consistency_models),
            "comma-separated models for transactions (default: strict-serializable)");
  word.flag("--topology NAME", one_of(to.topology, topology_names()),
            fmt::format("neighbours for broadcast: {}", fmt::join(topology_names(), ", ")));
  word.flag("--key-count N", within(to.key_count, 1, 100'000),
            "number of keys in use at a time (default: 10, or 2 for lin-kv)");
  word.flag("--max-txn-length N", within(to.max_txn_length, 1, 1000),
            "maximum number of operations in a transaction (default: 4)");
  word.flag("--max-writes-per-key N", within(to.max_writes_per_key, 1, 1'000'000'000),
            "number of writes after which a key is replaced (default: 16)");
  word.flag("--test-count N", within(to.test_count, 1, 1'000'000),
            "run this many consecutive seeds, and stop at the first that does not pass");
  word.flag("--log-stderr", to.log_stderr, "print what the nodes write to stderr");
  word.flag("--log-net-send", to.log_net_send, "print messages when they are sent");
  word.flag("--log-net-recv", to.log_net_recv, "print messages when they are received");
}

}  // namespace

void TestOptions::add_to(command_line::Word& word) {
  add_maelstrom_flags(word, *this);
  word.flag("--seed N", seed, "the seed, which determines the whole run");
  word.flag("--fault JSON", faults, "add a fault, written as in a scenario file; may be repeated");
  word.flag("--set PATH=VALUE", settings,
            "override a scenario value, as in --set network.loss=1/100; may be repeated");
  word.flag("--timeout SECONDS", within(timeout, 0.001, longest_seconds),
            "how long a client waits for a reply (default: 5, or at least 1 for lin-kv)");
  word.flag("--cpu-limit SECONDS", within(cpu_limit, 0.1, longest_seconds),
            "how long a node may compute without waiting (default: 5)");
  word.flag("--message-limit N", within(message_limit, 1, 100'000'000),
            "how many messages a node may send in one second (default: 25000)");
  word.flag("--operations NAMES", comma_separated(operations, operation_names()),
            "comma-separated operations of lin-kv (default: read,write,cas)");
  word.flag("--repeat FRACTION", within(repeat, 0, 1),
            "how often g-set and broadcast add an earlier value again (default: 0)");
  word.flag("--preempt FRACTION", within(preempt, 0, 1),
            "how often a thread is preempted at a read or write (default: 0.05)");
  word.flag("--real-time", real_time, "run without the supervisor; such a run cannot be repeated");
  word.flag("--out FOLDER", out, "write results to FOLDER/maelstrom-<workload>/<stamp>/");
  word.flag("--no-write", no_write, "do not write a results folder");
  word.flag("--json", json, "print only one JSON object for each run");
}

Scenario TestOptions::scenario(std::uint64_t run_seed) const {
  const Nemesis plan{nemesis, node_count, from_seconds(nemesis_interval.value_or(10)),
                     from_seconds(time_limit.value_or(60))};
  if (!nemesis.empty() && plan.time_limit > plan.interval * most_nemesis_intervals) {
    throw BadUsage(fmt::format("the time limit holds more than {} faults; raise --nemesis-interval",
                               most_nemesis_intervals / 2));
  }
  Json text{{"format", 1},
            {"title", fmt::format("Maelstrom workload {} on {}", workload,
                                  std::filesystem::path(bin).filename().string())},
            {"why", fmt::format("The node that the program calls n0 is n{} here.", node_count)},
            {"protocol", "maelstrom"},
            {"nodes", node_count},
            {"seed", run_seed},
            {"duration", to_text(plan.time_limit)},
            {"network", Json::object({{"latency", latency_text(*this)}})},
            {"config", config_json(*this)},
            {"faults", generate_faults(plan, run_seed)}};
  if (!node_names.empty()) text["why"] = "n1, n2 and so on are the nodes of config.node_names.";
  for (const std::string& fault : faults)
    text["faults"].push_back(Document::from_text("--fault", fault).json());
  return parse_scenario(workload, text.dump(-1, ' ', false, Json::error_handler_t::replace),
                        overrides_from(workload, settings, std::nullopt));
}

}  // namespace lockstep::sim::maelstrom
