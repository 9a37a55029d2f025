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
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/faults/server_specs.hpp"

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
    const auto copy = reader.take("copy"), model = reader.take("template");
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
    const Break one{Instant() + reader.need("from").positive_duration(),
                    Instant() + reader.need("until").positive_duration()};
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
  settings.has_start_up =
      config.choice("times_from", {"start", "ready"}, needs_start_up ? 1 : 0) == 1;
  if (needs_start_up && !settings.has_start_up)
    config.fail(
        "times_from",
        "'once' and 'first_contents' need a phase of start-up; write \"ready\", or leave this out");
  settings.breaks = read_breaks(config.take("breaks"));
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
  const auto command = reader.take("command"), commands = reader.take("commands");
  if (command && commands) commands->fail_at_key("'command' is set too; keep one of the two");
  if (command) program.commands.push_back(read_command_line(*command));
  for (const Value& item : one_or_many(commands))
    program.commands.push_back(read_command_line(item));
  for (const Value& item : one_or_many(reader.take("prepare")))
    program.prepare.push_back(read_command_line(item));
  for (const auto& [name, value] : reader.object("files").value().members())
    program.files.push_back(read_file_spec(name, value));
  for (const auto& [name, value] : reader.object("env").value().members()) {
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
    if (reader.has(key))
      reader.fail(key, "an upgrade keeps the node's folder; set this key in 'config' itself");
  }
  const Program changes = read_optional_program(reader);
  Upgrade upgrade{node.program, node.packages};
  if (!changes.commands.empty()) upgrade.program.commands = changes.commands;
  for (const auto& variable : changes.environment) upgrade.program.environment.push_back(variable);
  if (const auto packages = reader.take("packages")) upgrade.packages = read_packages(packages);
  reader.finish();
  return upgrade;
}

// Reads all keys, and keeps those that are the same for all nodes in `settings`.
NodeSettings read_node_settings(Reader& config, std::uint32_t number, std::uint32_t nodes,
                                Settings& settings) {
  NodeSettings node;
  node.program = read_optional_program(config);
  node.ports = read_ports(config.take("ports"), number);
  node.host_names = read_host_names(config.take("host_names"), number);
  for (const Value& item : one_or_many(config.take("once"))) {
    if (number == 1) node.program.once.push_back(read_command_line(item));
  }
  node.packages = read_packages(config.take("packages"));
  for (const auto& [name, line] : config.object("tasks").value().members())
    node.program.tasks[name] = read_command_line(line);
  for (const Value& item : one_or_many(config.take("upgrade")))
    node.upgrades.push_back(read_upgrade(item, node));
  node.ready = config.string("ready", "");
  node.fail_on_log = read_log_patterns(config.take("fail_on_log"));
  node.allow_in_log = read_log_patterns(config.take("allow_in_log"));
  node.on_exit = static_cast<NodeSettings::OnExit>(
      config.choice("on_exit", {"judge", "restart", "stay_down"}, 0));
  node.start_timeout = config.positive_duration("start_timeout", node.start_timeout);
  node.cpu_limit = config.positive_duration("cpu_limit", node.cpu_limit);
  node.preemption = config.ratio("preempt", {});
  node.root = config.boolean("root", false);
  node.strict_names = config.boolean("strict_names", false);
  node.patches_go = config.boolean("patch_go", true);

  if (const auto client = config.take("client"); client && !settings.client) {
    Reader reader = client->object();
    settings.client = read_client_settings(reader, nodes);
  }
  settings.settle = config.duration("settle", settings.settle);
  settings.recovery_timeout =
      config.positive_duration("recovery_timeout", settings.recovery_timeout);
  read_phases(config, settings);
  settings.files_from.clear();
  for (const Value& folder : one_or_many(config.take("files_from")))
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

void refuse_unsupported(Reader& top, const Scenario& scenario) {
  const auto refuse = [](const Value& place, const std::string& why) {
    place.fail_at_key("does not apply to servers, " + why +
                      "; leave it out, and use 'run' or 'fuzz'");
  };
  const std::pair<const char*, const char*> keys[] = {
      {"until", "whose run ends after the final reads"},
      {"processors", "whose computing takes no simulated time"},
      {"explore", "whose state cannot be copied"},
      {"schedule", "whose steps cannot be chosen"},
      {"edits", "whose packets and timers cannot be edited"}};
  for (const auto& [key, why] : keys) {
    if (const auto value = top.take(key)) refuse(*value, why);
  }
  if (!scenario.network.checksum)
    refuse(top.object("network").need("checksum"), "whose TCP and UDP have checksums");
  for (const Value& fault : one_or_many(top.take("faults"))) {
    for (const FaultTraits& kind : fault_table()) {
      const char* const why =
          kind.family == FaultTraits::Family::byzantine ? "whose messages are opaque"
          : kind.family == FaultTraits::Family::damage  ? "whose disks hold files, not records"
                                                        : nullptr;
      if (why == nullptr || find_server_spec(kind.key) != nullptr) continue;
      if (const auto value = fault.object().take(std::string(kind.key))) refuse(*value, why);
    }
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
