#include "sim/hosted/programs/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/text/to_text.hpp"
#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/clients/http_reply.hpp"
#include "sim/hosted/programs/fault_settings.hpp"
#include "sim/hosted/programs/network/hosts.hpp"
#include "sim/hosted/programs/placeholders.hpp"
#include "sim/scenario/extends.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/fabric/fabric.hpp"

namespace lockstep::sim::programs {
namespace {

std::string read_plain_text(const Value& value) {
  std::string text = value.json().is_number() ? value.json().dump() : value.string();
  if (text.find('\0') != std::string::npos) value.fail("contains a null character; remove it");
  return text;
}

// One text, or a list of them.
std::vector<Value> one_or_many(const std::optional<Value>& value) {
  if (!value) return {};
  return value->json().is_array() ? value->items() : std::vector{*value};
}

CommandLine read_command_line(const Value& value) {
  CommandLine line;
  if (value.json().is_array()) {
    for (const Value& word : value.items()) line.words.push_back(read_plain_text(word));
  } else {
    line.text = read_plain_text(value);
  }
  if ((line.words.empty() ? line.text : line.words[0]).find_first_not_of(" \t\n") ==
      std::string::npos)
    value.fail("names no program; write the program and its arguments");
  return line;
}

FileSpec read_file_spec(const std::string& name, const Value& value) {
  const std::filesystem::path path = std::filesystem::path(name).lexically_normal();
  if (name.empty() || path.is_absolute() || *path.begin() == "..")
    value.fail_at_key("is outside the node's folder; write a relative name without '..'");
  FileSpec file{path.string(), FileSpec::Kind::text, {}};
  if (path == "." && !value.json().contains("copy"))
    value.fail_at_key("is the node's folder; name a file, or 'copy' a folder");
  if (value.json().is_array()) {
    for (const Value& line : value.items()) file.source += read_plain_text(line) + "\n";
  } else if (!value.json().is_object()) {
    file.source = read_plain_text(value);
  } else {
    Reader reader = value.object();
    key::has_free_name(reader, "NAME");
    const auto copy = key::take(reader, "copy", "path",
                                "A [file or folder](reference/programs.md#files) beside the "
                                "scenario, which is copied unchanged.");
    const auto model = key::take(reader, "template", "path",
                                 "A [file](reference/programs.md#files) beside the scenario, whose "
                                 "placeholders are expanded.");
    reader.finish();
    if (copy.has_value() == model.has_value())
      reader.fail("needs the path of a file; write either 'copy' or 'template'");
    file.kind = copy ? FileSpec::Kind::copy : FileSpec::Kind::template_file;
    file.source = read_plain_text(copy ? *copy : *model);
    if (file.source.empty()) reader.fail("the path is empty; name a file");
  }
  return file;
}

std::string read_numbered_text(const Value& value, std::uint32_t number) {
  constexpr std::string_view placeholder = "{number}";
  std::string text = read_plain_text(value);
  if (const auto at = text.find(placeholder); at != std::string::npos)
    text.replace(at, placeholder.size(), std::to_string(number));
  return text;
}

std::vector<std::string> read_host_names(const std::optional<Value>& value, std::uint32_t number) {
  std::vector<std::string> names;
  for (const Value& item : one_or_many(value)) {
    const std::string& name = names.emplace_back(in_lower_case(read_numbered_text(item, number)));
    if (name.empty() || name.size() > 63 || name == "localhost" ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") != std::string::npos)
      item.fail(in_quotes(name) +
                " is not a host name for a node; write one like \"node{number}\"");
  }
  return names;
}

std::vector<Break> read_breaks(const std::optional<Value>& value) {
  std::vector<Break> breaks;
  for (const Value& item : value ? value->items() : std::vector<Value>()) {
    Reader reader = item.object();
    const Break one{
        Instant() + key::get(reader, "from", key::positive_duration, "Start of the break."),
        Instant() + key::get(reader, "until", key::positive_duration, "End of the break.")};
    reader.finish();
    if (one.until <= one.from || (!breaks.empty() && one.from < breaks.back().until))
      item.fail(
          "ends before it begins, or begins before the previous break ends; correct its times");
    breaks.push_back(one);
  }
  return breaks;
}

void read_phases(Reader& config, Settings& settings) {
  const bool needs_start_up =
      config.has("once") || (settings.client && reads_first_contents(*settings.client));
  settings.has_start_up = needs_start_up;
  key::read(config, "times_from", key::choice("start", "ready"), settings.has_start_up,
            {"The origin of the scenario's times.",
             "see [phases](reference/programs.md#phases-of-a-run)"});
  if (needs_start_up && !settings.has_start_up)
    config.fail(
        "times_from",
        "'once' and 'first_contents' need a phase of start-up; write \"ready\", or leave this out");
  settings.breaks =
      read_breaks(key::take(config, "breaks", "list",
                            "Pauses that divide a run into [rounds](reference/programs.md#rounds), "
                            "as in `[{ \"from\": \"5 s\", \"until\": \"12 s\" }]`."));
  for (const Break& one : settings.breaks) {
    if (one.until - one.from <= settings.settle)
      config.fail("breaks", "a break must be longer than 'settle', which is " +
                                to_text(settings.settle) +
                                "; make the one longer, or the other shorter");
  }
}

std::uint16_t read_port(const Value& value, std::uint32_t number) {
  const std::string text = read_numbered_text(value, number);
  const bool is_number = !text.empty() && text.size() <= 5 &&
                         text.find_first_not_of("0123456789") == std::string::npos;
  const int port = is_number ? std::stoi(text) : 0;
  if (port < 1 || port > 65535)
    value.fail(in_quotes(text) +
               " is not a port; write 1 to 65535, or a text like \"700{number}\"");
  return static_cast<std::uint16_t>(port);
}

std::vector<Port> read_ports(const std::optional<Value>& value, std::uint32_t number) {
  std::vector<Port> ports;
  if (value && value->json().is_object()) {
    for (const auto& [name, port] : value->members())
      ports.push_back({name, read_port(port, number)});
  } else {
    for (const Value& port : one_or_many(value)) ports.push_back({"", read_port(port, number)});
  }
  return ports;
}

std::vector<std::string> read_packages(const std::optional<Value>& value) {
  std::vector<std::string> packages;
  for (const Value& item : one_or_many(value)) {
    std::string_view name = packages.emplace_back(item.string());
    if (name.starts_with("conda-forge/")) name.remove_prefix(name.find('/') + 1);
    if (name.find_first_of("abcdefghijklmnopqrstuvwxyz0123456789") != 0 ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+._=-") != std::string::npos)
      item.fail("is not a package; write a name like \"etcd-server\" or \"conda-forge/etcd=3.4\"");
  }
  return packages;
}

std::vector<std::string> read_log_patterns(const std::optional<Value>& value) {
  std::vector<std::string> patterns;
  for (const Value& item : one_or_many(value)) {
    const std::string& pattern = patterns.emplace_back(item.string());
    if (pattern.empty() || pattern.find('\n') != std::string::npos)
      item.fail("is empty or has a line break; write a part of one line, such as \"panic\"");
  }
  return patterns;
}

Program read_optional_program(Reader& reader) {
  Program program;
  const auto command =
      key::take(reader, "command", "command",
                "The [program and its arguments](reference/programs.md#commands).");
  const auto commands =
      key::take(reader, "commands", "list of commands",
                "Commands that start, are killed and restart together, in place of `command`.");
  if (command && commands) commands->fail_at_key("'command' is set too; keep one of the two");
  if (command) program.commands.push_back(read_command_line(*command));
  for (const Value& item : one_or_many(commands))
    program.commands.push_back(read_command_line(item));
  for (const Value& item : one_or_many(
           key::take(reader, "prepare", "list of commands",
                     "Commands that run one after the other in a new folder, before the server "
                     "starts. Their writes are durable. Example: `[\"initdb -D data\"]`.")))
    program.prepare.push_back(read_command_line(item));
  const Reader files = key::object(
      reader, "files",
      "The [files](reference/programs.md#files) that the program's folder starts with.");
  for (const auto& [name, value] : files.value().members())
    program.files.push_back(read_file_spec(name, value));
  const Reader env = key::object(reader, "env",
                                 "Environment variables, such as `{ \"RUST_LOG\": \"info\" }`. "
                                 "Programs inherit none from your shell.");
  for (const auto& [name, value] : env.value().members()) {
    if (name.empty() || name.find_first_of(std::string_view("=\0", 2)) != std::string::npos)
      value.fail_at_key("cannot name a variable; write a name without '='");
    program.environment.emplace_back(name, read_plain_text(value));
  }
  return program;
}

// The node's original program and packages, with the changes of one entry of `upgrade`.
Upgrade read_upgrade(const Value& value, const NodeSettings& node) {
  Reader reader = value.object();
  for (const char* key : {"files", "prepare"}) {
    key::withdraw(reader, key);
    if (reader.has(key))
      reader.fail(key, "an upgrade keeps the node's folder; set this key in 'config' itself");
  }
  const Program changes = read_optional_program(reader);
  Upgrade upgrade{node.program, node.packages};
  if (!changes.commands.empty()) upgrade.program.commands = changes.commands;
  for (const auto& variable : changes.environment) upgrade.program.environment.push_back(variable);
  if (const auto packages =
          key::take(reader, "packages", "list of names", "The packages of the new version."))
    upgrade.packages = read_packages(packages);
  reader.finish();
  return upgrade;
}

void read_supervision(Reader& config, NodeSettings& node) {
  key::read(config, "ready", key::string, node.ready,
            {"A part of the log line that announces readiness. The server must flush it.",
             "ready when the first port is open"});
  node.fail_on_log = read_log_patterns(
      key::take(config, "fail_on_log", "list of patterns",
                "The [log lines that are failures](reference/programs.md#failures-in-the-log)."));
  node.allow_in_log =
      read_log_patterns(key::take(config, "allow_in_log", "list of patterns",
                                  "Exceptions to the log lines that are failures."));
  key::read(config, "on_exit", key::choice("judge", "restart", "stay_down"), node.on_exit,
            "What happens when [a server exits](reference/programs.md#servers-that-exit).");
  key::read(config, "start_timeout", key::positive_duration, node.start_timeout,
            "Simulated time in which the server must become ready.");
  key::read(config, "cpu_limit", key::positive_duration, node.cpu_limit,
            "Processor time after which a thread that never waits counts as stuck.");
  key::read(config, "preempt", key::ratio, node.preemption,
            "Probability that a thread is held back at a system call.");
  key::read(config, "root", key::boolean, node.root,
            "If Lockstep runs as root, programs see an ordinary user unless this is set.");
  key::read(config, "strict_names", key::boolean, node.strict_names,
            "A change of a name [is durable](reference/program_model.md#power-failures) only after "
            "a sync of its folder.");
  key::read(config, "patch_go", key::boolean, node.patches_go,
            "Speeds up a Go program by [changing its code in memory](reference/program_model.md).");
}

// Reads all keys, and keeps those that are the same for all nodes in `settings`.
NodeSettings read_node_settings(Reader& config, std::uint32_t number, std::uint32_t nodes,
                                Settings& settings) {
  NodeSettings node;
  node.program = read_optional_program(config);
  node.ports = read_ports(
      key::take(config, "ports", "port, list or object",
                "A port, or ports by name: `{ \"client\": 2379, \"peer\": 2380 }`. Clients use the "
                "first one. A port may be a text such as `\"700{number}\"`."),
      number);
  node.host_names = read_host_names(
      key::take(config, "host_names", "name or list of names",
                "Further host names of the node, as in a Compose file: `\"node{number}\"`. The "
                "verdict names each host that a program did not find."),
      number);
  for (const Value& item : one_or_many(
           key::take(config, "once", "list of commands",
                     "Commands that run on n1, one after the other, when all servers are ready for "
                     "the first time. Use them to form a cluster or to create a table."))) {
    if (number == 1) node.program.once.push_back(read_command_line(item));
  }
  node.packages =
      read_packages(key::take(config, "packages", "list of names",
                              "[Unpacked packages](reference/programs.md#commands) in which "
                              "programs are looked up. Example: `[\"redis-server\"]`."));
  const Reader tasks =
      key::object(config, "tasks",
                  "Commands by name, for the fault `run`: `{ \"defrag\": \"etcdctl defrag\" }`.");
  for (const auto& [name, line] : tasks.value().members())
    node.program.tasks[name] = read_command_line(line);
  for (const Value& item : one_or_many(key::take(
           config, "upgrade", "object or list",
           "What the fault `upgrade` [changes](reference/programs.md#upgrades-and-tasks): any of "
           "`command`, `commands`, `packages` and `env`.")))
    node.upgrades.push_back(read_upgrade(item, node));
  read_supervision(config, node);

  if (const auto client =
          key::take(config, "client", "object",
                    "The [client](reference/program_clients.md) that carries out the `workload`.");
      client && !settings.client) {
    Reader reader = client->object();
    settings.client = read_client_settings(reader, nodes);
  }
  key::read(config, "settle", key::duration, settings.settle,
            "Time between the end of the faults and the [final "
            "reads](reference/programs.md#phases-of-a-run).");
  key::read(config, "recovery_timeout", key::positive_duration, settings.recovery_timeout,
            "Time in which the final reads must succeed, and in which the nodes should [come to "
            "agree](reference/program_clients.md#final-reads).");
  read_phases(config, settings);
  settings.files_from.clear();
  for (const Value& folder : one_or_many(
           key::take(config, "files_from", "list of paths",
                     "Further folders that count as \"beside the scenario\". They may be relative "
                     "to the scenario. `extends`, `fuzz` and `shrink` set this key.")))
    settings.files_from.push_back(folder.string());
  config.finish();
  return node;
}

// Calls `use` with the node's whole `config`.
void with_node_config(const Value& top, NodeId node, const auto& use) {
  Reader reader = top.object();
  const Value common = reader.object("config").value();
  const auto own = reader.object("servers").object(display_name(node)).take("config");
  if (!own) return use(common);
  const Document whole = merged(common, *own);
  use(Value(whole));
}

Settings read_settings(const Value& top, const Scenario& scenario) {
  Settings settings;
  for (std::uint32_t number = 1; number <= scenario.nodes; ++number) {
    with_node_config(top, NodeId(number), [&](const Value& value) {
      Reader config = value.object();
      settings.nodes.push_back(read_node_settings(config, number, scenario.nodes, settings));
      if (settings.nodes.back().program.commands.empty())
        config.fail(fmt::format("n{} has nothing to run; add 'command' to 'config'", number));
    });
  }
  settings.packages = read_packages(top.object().object("config").take("packages"));
  const Hosts hosts = hosts_of(scenario, settings);
  const Endpoints endpoints{scenario.nodes, scenario.workload.clients};
  for (std::uint32_t index = 0; index < endpoints.size(); ++index)
    settings.addresses[endpoints.id(index)] = ip_text(hosts.ip_of(endpoints.id(index)));
  return settings;
}

// Finds wrong placeholders and missing files while their place in the scenario is known.
void check_program(const Value& value, const Scenario& scenario, const Settings& settings,
                   NodeId self) {
  const auto guarded = [](const Value& place, const auto& action) {
    try {
      action();
    } catch (const BadText& error) {
      place.fail(error.what());
    }
  };
  const bool has_package =
      !(is_client(self) ? settings.packages : settings.node(self).packages).empty();
  const Places places{"/", "/", has_package ? "/" : ""};
  Reader reader = value.object();
  std::vector<Value> lines = one_or_many(reader.take("commands"));
  for (const Value& line : one_or_many(reader.take("prepare"))) lines.push_back(line);
  if (self == NodeId(1)) {
    for (const Value& line : one_or_many(reader.take("once"))) lines.push_back(line);
  }
  if (const auto command = reader.take("command")) lines.push_back(*command);
  for (const auto& [name, line] : reader.object("tasks").value().members()) lines.push_back(line);
  for (const Value& upgrade : one_or_many(reader.take("upgrade")))
    check_program(upgrade, scenario, settings, self);
  for (const Value& line : lines)
    guarded(line, [&] { (void)expand(read_command_line(line), settings, self, places); });
  for (const auto& member : reader.object("env").value().members()) {
    const Value& text = member.second;
    guarded(text, [&] { (void)expand(read_plain_text(text), settings, self, places); });
  }
  for (const auto& [name, place] : reader.object("files").value().members()) {
    const FileSpec file = read_file_spec(name, place);
    std::string source;
    guarded(place, [&] { source = expand(file.source, settings, self, places); });
    if (file.kind == FileSpec::Kind::text || file.source.find("{package}") != std::string::npos ||
        found_beside(source, scenario.file, settings.files_from))
      continue;
    place.fail("there is no file " + in_quotes(source) + " beside the scenario; check the name");
  }
}

}  // namespace

Hosts hosts_of(const Scenario& scenario, const Settings& settings) {
  Hosts hosts;
  const Endpoints endpoints{scenario.nodes, scenario.workload.clients};
  for (std::uint32_t index = 0; index < endpoints.size(); ++index) {
    std::vector<std::uint16_t> ports;
    if (index < endpoints.nodes) {
      for (const Port& port : settings.nodes[index].ports) ports.push_back(port.number);
    }
    hosts.add(endpoints.id(index), ports);
  }
  for (std::uint32_t index = 0; index < endpoints.nodes; ++index) {
    const NodeId node = endpoints.id(index);
    for (const std::string& name : settings.node(node).host_names) {
      if (hosts.ip_named(name).value_or(hosts.ip_of(node)) != hosts.ip_of(node)) {
        throw ScenarioError(
            scenario.file, {}, "config.host_names",
            in_quotes(name) +
                " names two machines; add {number}, or set the key for each node in 'servers'");
      }
      hosts.add_name(node, name);
    }
  }
  return hosts;
}

std::vector<std::string> node_keys() {
  return {"command",    "commands",    "prepare",      "files",         "env",
          "ports",      "packages",    "ready",        "start_timeout", "cpu_limit",
          "preempt",    "root",        "strict_names", "on_exit",       "patch_go",
          "host_names", "fail_on_log", "allow_in_log", "tasks",         "upgrade"};
}

Program read_program(Reader& reader, std::uint32_t /*nodes*/) {
  key::declare(reader, "prepare", "list of commands", "Must be empty, because only nodes prepare.");
  Program program = read_optional_program(reader);
  if (program.commands.empty()) reader.fail("there is nothing to run; add 'command'");
  if (!program.prepare.empty()) reader.fail("prepare", "applies only to nodes; leave it out");
  return program;
}

void check_node_config(Reader& config, std::uint32_t nodes) {
  if (nodes > most_nodes)
    config.fail(fmt::format("each node is a process; use at most {} nodes", most_nodes));
  Settings common;
  (void)read_node_settings(config, 1, nodes, common);
}

void check_scenario(const Value& top, const Scenario& scenario) {
  Reader reader = top.object();
  refuse_unsupported(reader, scenario);
  const std::uint32_t clients = scenario.workload.clients;
  if (clients > most_clients)
    reader.object("workload").fail("clients", fmt::format("use at most {} clients", most_clients));
  const Settings settings = read_settings(top, scenario);
  for (std::uint32_t number = 1; number <= scenario.nodes; ++number) {
    with_node_config(top, NodeId(number), [&](const Value& config) {
      check_program(config, scenario, settings, NodeId(number));
    });
  }
  check_server_faults(top, scenario, settings);
  if (settings.has_start_up && !scenario.down.empty())
    reader.fail("down",
                "the phase of start-up starts every node; use a fault at 0 s, or leave out 'once', "
                "'first_contents' and 'times_from'");
  if (!settings.breaks.empty() && settings.breaks.back().until > Instant() + scenario.duration)
    reader.object("config").fail("breaks",
                                 "the last break ends after the run; make the duration longer");
  if (clients == 0) return;
  if (!settings.client)
    reader.fail("workload", "no client carries out the workload; add 'client' to 'config'");
  if (program_of(*settings.client) != nullptr)
    check_program(reader.object("config").need("client"), scenario, settings,
                  NodeId(client_base + 1));
  Scenario fitted = scenario;
  fit_workload(*settings.client, fitted);
}

Settings settings_of(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.resolved);
  return read_settings(Value(document), scenario);
}

}  // namespace lockstep::sim::programs
