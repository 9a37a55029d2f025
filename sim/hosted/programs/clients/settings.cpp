#include "sim/hosted/programs/clients/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/clients/judged.hpp"
#include "sim/hosted/programs/clients/log_check.hpp"
#include "sim/hosted/programs/clients/message_verbs.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::uint32_t most_first_keys = 10'000;

std::vector<std::string> read_own_names(const std::optional<Value>& list,
                                        std::vector<std::string> taken) {
  std::vector<std::string> names;
  if (!list) return names;
  for (const Value& item : list->items()) {
    const std::string name = item.string();
    if (name.empty()) item.fail("the name is empty; write one");
    if (std::ranges::count(taken, name) > 0)
      item.fail(in_quotes(name) + " has a meaning already; list only the client's own names here");
    names.push_back(name);
    taken.push_back(name);
  }
  return names;
}

void read_exercising_operations(Reader& client, ClientSettings& settings) {
  const auto table = key::take(client, "exercised_by", "object",
                               {"For each own rule, the operations that [exercise "
                                "it](reference/program_clients.md#own-operations-and-rules).",
                                "any operation"});
  if (!table) return;
  std::vector<std::string> verbs = client_operations();
  verbs.insert(verbs.end(), settings.operations.begin(), settings.operations.end());
  Reader rules = table->object();
  for (const std::string& rule : settings.rules) {
    const auto list = rules.take(rule);
    if (!list) continue;
    for (const Value& item : list->items())
      settings.exercised_by[rule].push_back(verbs[item.choice(verbs)]);
    if (!settings.exercised_by.contains(rule)) list->fail("the list is empty; name an operation");
  }
  rules.finish();
}

std::vector<NodeId> read_serving_nodes(Reader& client, std::uint32_t nodes) {
  std::set<NodeId> serving;
  if (const auto list =
          key::take(client, "nodes", "list of nodes",
                    {"The nodes that serve clients, such as `[\"n1\"]`.", "all nodes"})) {
    for (const Value& item : list->items()) serving.insert(read_node(item, nodes));
    if (serving.empty()) list->fail("no node serves clients; name one, or leave the key out");
  } else {
    for (std::uint32_t node = 1; node <= nodes; ++node) serving.insert(NodeId(node));
  }
  return {serving.begin(), serving.end()};
}

void choose_default_mix(const ClientSettings& client, Workload& workload) {
  workload.mix.clear();
  if (client.transacts_on_lists) {
    workload.mix.emplace_back(transaction_verb, 1);
    return;
  }
  for (const char* verb : {"put", "add", "append", "cas"}) {
    if (workload.mix.empty() && client.offers(verb)) workload.mix.emplace_back(verb, 1);
  }
  if (workload.mix.empty() || client.offers("get")) workload.mix.emplace_back("get", 1);
}

// Without {key}, all operations reach the same object, which must then have a single name.
void fit_to_one_key(const std::string& verb, bool sets_keys, Scenario& scenario) {
  Workload& workload = scenario.workload;
  if (!sets_keys) workload.keys = 1;
  std::set<std::string> keys;
  if (workload.operations != std::uint64_t{0}) keys = {"k1", fmt::format("k{}", workload.keys)};
  for (const Operation& operation : workload.script) keys.insert(operation.key);
  if (keys.size() <= 1) return;
  throw ScenarioError(scenario.file, {}, "config.client.http." + verb,
                      "the workload has several keys, but this template has no {key}; add it");
}

void require_valid_transactions(const ClientSettings& client, const Scenario& scenario) {
  const auto refuse = [&](const char* path, const std::string& message) {
    throw ScenarioError(scenario.file, {}, path, message);
  };
  if (!client.program)
    refuse("config.client", "'transact' needs a client program; replace 'http' with 'command'");
  const char* const write = write_step_of(client);
  for (const std::string& verb : verbs_of_workload(scenario.workload)) {
    if (is_standard_write(verb) && verb != write) {
      refuse("workload", fmt::format("'transact' goes only with 'get' and '{}'; remove {}, or "
                                     "change config.client.transactions",
                                     write, in_quotes(verb)));
    }
  }
  for (const Operation& line : scenario.workload.script) {
    if (line.verb == transaction_verb && !parse_steps(client, line.value)) {
      refuse("workload.script",
             fmt::format("{} is no transaction; write steps such as \"get x, {} y 1\", or change "
                         "config.client.transactions",
                         in_quotes(line.value), write));
    }
  }
}

void require_valid_messages(const ClientSettings& client, const Scenario& scenario, KeyType type) {
  const auto refuse = [&](const char* path, const std::string& message) {
    throw ScenarioError(scenario.file, {}, path, message);
  };
  const std::string write = type == KeyType::queue ? enqueue_verb : send_verb;
  const std::string read = read_verb_of(type), both = fmt::format("'{}' and '{}'", write, read);
  if (!client.program)
    refuse("config.client", both + " need a client program; replace 'http' with 'command'");
  if (client.is_own(write) || client.is_own(read))
    refuse("config.client.operations", both + " belong together; list both or neither");
  if (client.reads_first_contents)
    refuse("config.client.first_contents", "a queue or a log must start empty; leave the key out");
  if (!scenario.expect.consistency.empty())
    refuse("expect", "no consistency model applies to " + both + "; leave the model out");
  for (const std::string& verb : verbs_of_workload(scenario.workload)) {
    if (verb != write && verb != read && !client.is_own(verb))
      refuse("workload", both + " go only with own operations; remove " + in_quotes(verb));
  }
  std::set<std::pair<std::string, std::string>> sent;
  for (const Operation& line : scenario.workload.script) {
    if (line.verb != write) continue;
    if (line.value.empty()) refuse("workload.script", "a message is empty; write a value");
    if (type == KeyType::log && !sent.emplace(line.key, line.value).second)
      refuse("workload.script", in_quotes(line.value) + " is sent twice; send each message once");
  }
}

void read_kind_of_transactions(Reader& client, ClientSettings& settings) {
  key::read(client, "transactions", key::choice("registers", "lists"), settings.transacts_on_lists,
            "Whether [transactions](reference/program_clients.md#transactions) put values into "
            "registers, or append to lists.");
  if (client.has("appends_per_key") && !settings.transacts_on_lists)
    client.need("appends_per_key")
        .fail_at_key("applies only to lists; set 'transactions' to \"lists\", or leave it out");
  key::read(client, "appends_per_key", key::Integer{1, 1'000'000}, settings.appends_per_key,
            "The average number of appends after which transactions on lists move on to new keys.");
}

}  // namespace

std::set<std::string> verbs_of_workload(const Workload& workload) {
  std::set<std::string> verbs;
  for (const Operation& operation : workload.script) verbs.insert(operation.verb);
  if (workload.operations == std::uint64_t{0}) return verbs;
  for (const auto& [verb, weight] : workload.mix) {
    if (weight > 0) verbs.insert(verb);
  }
  return verbs;
}

bool is_standard_write(std::string_view verb) {
  return verb == "put" || verb == "cas" || verb == "delete" || verb == "append" || verb == "add";
}

bool ClientSettings::is_own(std::string_view verb) const {
  return std::ranges::count(operations, verb) > 0;
}

const char* read_verb_of(KeyType type) {
  return type == KeyType::queue ? dequeue_verb : type == KeyType::log ? poll_verb : "get";
}

bool is_single_write(KeyType type, std::string_view verb) {
  if (!has_messages(type)) return is_standard_write(verb);
  return verb == (type == KeyType::queue ? enqueue_verb : send_verb);
}

KeyType key_type_of(const ClientSettings& client, const Workload& workload) {
  std::set<std::string> verbs = verbs_of_workload(workload);
  for (const std::string& own : client.operations) verbs.erase(own);
  if (verbs.contains(enqueue_verb) || verbs.contains(dequeue_verb)) return KeyType::queue;
  if (verbs.contains(send_verb) || verbs.contains(poll_verb)) return KeyType::log;
  if (verbs.contains(transaction_verb) && client.transacts_on_lists)
    return KeyType::transactional_list;
  if (verbs.contains("add")) return KeyType::set;
  const bool is_list = verbs.contains("append") && !verbs.contains("put") && !verbs.contains("cas");
  return is_list ? KeyType::list : KeyType::plain;
}

std::vector<std::string> client_operations() {
  return {"put",        "get",        "cas",     "delete", "append", "add", transaction_verb,
          enqueue_verb, dequeue_verb, send_verb, poll_verb};
}

std::vector<std::string> rules_of_every_workload() {
  return {"lost write", "unwritten value", "linearizability", "recovery"};
}

std::vector<std::string> client_rules() {
  std::vector<std::string> rules = rules_of_every_workload();
  rules.insert(rules.end(), {duplicate_rule, convergence_rule});
  for (const std::string& rule : rules_of_logs()) rules.push_back(rule);
  return rules;
}

std::shared_ptr<const ClientSettings> read_client_settings(Reader& client, std::uint32_t nodes) {
  auto settings = std::make_shared<ClientSettings>();
  std::vector<std::string> reserved = client_operations();
  std::erase_if(reserved, [](const std::string& verb) { return !is_standard_operation(verb); });
  reserved.insert(reserved.end(), {"at", "client", "post", "headers", "setup", "cas_absent"});
  settings->operations = read_own_names(
      key::take(
          client, "operations", "list of names",
          "The client's [own operations](reference/program_clients.md#own-operations-and-rules)."),
      reserved);
  const bool has_program = client.has("command") || client.has("commands");
  const auto http = key::take(client, "http", "object",
                              "The [templates](reference/program_clients.md#http-templates) of the "
                              "built-in client. Set either `http` or `command`.");
  if (http && has_program) http->fail_at_key("a client has either 'http' or 'command'; remove one");
  if (has_program) {
    settings->program = read_program(client, nodes);
    settings->rules =
        read_own_names(key::take(client, "rules", "list of names",
                                 "A client program's [own "
                                 "rules](reference/program_clients.md#own-operations-and-rules)."),
                       rules_of_every_workload());
    read_exercising_operations(client, *settings);
    read_kind_of_transactions(client, *settings);
    key::read(
        client, "restart", key::choice("unknown", "timeout"), settings->is_careful,
        "When a client program is [restarted](reference/program_clients.md#careless-clients): "
        "after every unknown result, or only after a timeout.");
  } else if (http) {
    settings->http = read_http_templates(http->object(), settings->operations);
  }
  const auto port = key::take(client, "port", "name or number",
                              {"The port that clients connect to.", "the node's first port"});
  if (port && port->json().is_string())
    settings->port.name = port->string();
  else if (port)
    settings->port.number = static_cast<std::uint16_t>(port->integer(1, 65535));
  settings->nodes = read_serving_nodes(client, nodes);
  key::read(client, "routing", key::choice("failover", "fixed", "random"), settings->routing,
            "`c1` begins with the first node, `c2` with the second, and so on. With `failover`, a "
            "client moves to the next node whenever an operation does not succeed. With `fixed`, "
            "it stays. `random` chooses a node for each operation.");
  bool reads_any_node = !settings->reads_each_node;
  key::read(
      client, "final_reads", key::choice("each", "any"), reads_any_node,
      "Whether each node must answer the [final reads](reference/program_clients.md#final-reads), "
      "or any one. Use `any` if only a leader answers.");
  settings->reads_each_node = !reads_any_node;
  key::read(client, "first_contents", key::choice("empty", "read"), settings->reads_first_contents,
            "Whether the store starts empty, or its [first "
            "contents](reference/program_clients.md#first-contents) are read.");
  if (settings->reads_first_contents && !settings->offers("get"))
    client.fail("first_contents", "the client cannot read; add a template for 'get'");
  key::read(client, "min_success", key::ratio, settings->min_success,
            "The share of the workload's operations that must succeed for a pass.");
  (void)client.take("command");  // so that it is suggested for a misspelt key
  client.finish();
  if (!http && !has_program)
    client.fail("add 'http' with request templates, or 'command' with a client program");
  return settings;
}

bool reads_first_contents(const ClientSettings& client) { return client.reads_first_contents; }

const std::vector<std::string>& own_rules(const ClientSettings& client) { return client.rules; }

const Program* program_of(const ClientSettings& client) {
  return client.program ? &*client.program : nullptr;
}

void fit_workload(const ClientSettings& client, Scenario& scenario) {
  const Json written = Json::parse(scenario.resolved).value("workload", Json::object());
  if (!written.contains("mix") && !written.contains("preset"))
    choose_default_mix(client, scenario.workload);
  const std::set<std::string> verbs = verbs_of_workload(scenario.workload);
  if (const KeyType type = key_type_of(client, scenario.workload); has_messages(type))
    require_valid_messages(client, scenario, type);
  for (const std::string& verb : verbs) {
    if (is_transaction(client, verb)) require_valid_transactions(client, scenario);
    if (!client.offers(verb)) {
      throw ScenarioError(scenario.file, {}, "config.client.http",
                          fmt::format("the workload has '{}', but there is no such template; add "
                                      "one, or change workload.mix",
                                      verb));
    }
    if (verbs.contains("add") && (verb == "put" || verb == "cas" || verb == "append")) {
      throw ScenarioError(
          scenario.file, {}, "workload",
          fmt::format("'add' needs a set, and '{}' needs a string; use only one of them", verb));
    }
  }
  if (client.reads_first_contents && scenario.workload.keys > most_first_keys) {
    throw ScenarioError(scenario.file, {}, "workload.keys",
                        fmt::format("config.client.first_contents reads every key; use at most {}",
                                    most_first_keys));
  }
  (void)models_of_servers(client, scenario);
  if (scenario.workload.connect == Connect::nearest &&
      client.routing == ClientSettings::Routing::random) {
    throw ScenarioError(scenario.file, {}, "workload.connect",
                        "config.client.routing sends to random nodes; keep one of them");
  }
  for (const auto& [verb, request] : client.http) {
    if (is_standard_operation(verb) && !request.mentions("key"))
      fit_to_one_key(verb, written.contains("keys") || written.contains("conflict_rate"), scenario);
  }
}

}  // namespace lockstep::sim::programs
