#include "sim/scenario/parse.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <set>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/claims/parse.hpp"
#include "sim/scenario/client_words.hpp"
#include "sim/scenario/edits.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/extends.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/file_workload.hpp"
#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/fuzz_limits.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/other_keys.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/parse_twins_sweep.hpp"
#include "sim/scenario/parser_tables.hpp"
#include "sim/scenario/processors.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/shared_values.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/workload_size.hpp"
#include "sim/scenario/write_json.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint32_t most_nodes = 1'000'000;
constexpr std::uint32_t most_clients = 100'000;
constexpr std::size_t most_points = 4096;
constexpr std::size_t most_sweep_values = 20'000'000;  // points times values of the document

const ProtocolFormat& read_program(const ParserTables& tables, const Value& value) {
  const std::string path = find_file(value);
  try {
    return tables.format_of_program(path);
  } catch (const std::runtime_error& error) {
    value.fail(error.what());
  }
}

const ProtocolFormat& read_protocol(const ParserTables& tables, Reader& top) {
  const Value value = key::need(
      top, "protocol", "name or path",
      "The [subject](reference/glossary.md#kinds-of-subject) to run: a [built-in protocol or the "
      "path of a program](reference/scenarios.md#protocol-configuration).");
  if (value.json().is_string() && names_program(value.string())) return read_program(tables, value);
  const auto* const name = value.json().get_ptr<const std::string*>();
  if (const ProtocolFormat* const found = name != nullptr ? tables.find_format(*name) : nullptr)
    return *found;
  if (name != nullptr && *name == "calendar")
    value.fail("the calendar is a workload; use the protocol 'groups' with the operation 'meet'");
  const std::vector<std::string> names = tables.protocol_names();
  const ProtocolFormat& format = tables.format_named(names[value.choice(names)]);
  if (!format.program.empty())
    value.fail("a program that this command has loaded has the same name; use two commands");
  return format;
}

std::vector<NodeId> read_down(const std::optional<Value>& value, std::uint32_t nodes) {
  std::vector<NodeId> down;
  std::set<NodeId> seen;
  if (!value) return down;
  for (const Value& item : value->items()) {
    const auto range = parse_numbered_range(item.string(), 'n');
    const NodeId last =
        node_named(range ? "n" + std::to_string(range->second) : item.string(), item, nodes);
    for (NodeId node = range ? NodeId(range->first) : last; node <= last; ++node) {
      if (!seen.insert(node).second)
        item.fail("n" + std::to_string(node.value()) + " is named twice; name it once");
      down.push_back(node);
    }
  }
  return down;
}

Until read_until(Reader reader, const ProtocolFormat& format) {
  Until until;
  if (const auto value =
          key::read(reader, "leader_stable_for", key::positive_duration, until.leader_stable_for,
                    "End the run when one leader or coordinator has led for this long.")) {
    if (!has_role(format, "leader"))
      value->fail("the protocol " + format.name + " has no leader; leave the key out");
  }
  key::read(reader, "recovered_for", key::positive_duration, until.recovered_for,
            "End the run this long after the cluster has made progress following the last fault, "
            "if no faults remain.");
  reader.finish();
  return until;
}

// Faults and workload name clients, so their number is read ahead of both.
std::uint32_t peek_clients(Reader& workload) {
  std::uint32_t clients = 0;
  key::read(workload, "clients", key::Integer{0, most_clients}, clients,
            {"Number of clients, named c1, c2 and so on.", key::required});
  return clients;
}

void read_protocol_parts(Reader& top, const ProtocolFormat& format, Scenario& scenario) {
  Reader config = key::object(
      top, "config", "[Settings of the protocol](reference/scenarios.md#protocol-configuration).");
  check_config(format, config, scenario.nodes);
  scenario.config = write_json(config.value().json());
  Reader setup =
      key::object(top, "setup",
                  "[Initial state and scripted "
                  "requests](reference/scenarios.md#protocol-configuration) of the protocol.");
  format.read_setup(setup, scenario.nodes);
  scenario.setup = write_json(setup.value().json());
  if (format.judge_parts != nullptr)
    format.judge_parts(config.value(), setup.value(), scenario.nodes);
}

void read_outline(Reader& top, const ProtocolFormat& format, Scenario& scenario) {
  scenario.title =
      key::need(top, "title", "string", "One-line description of the scenario.").string();
  key::read(top, "why", key::string, scenario.why, {"Why the scenario matters.", "none"});
  key::read(top, "source", key::string, scenario.source,
            {"The paper, test or report on which the scenario is based.", "none"});
  key::read(top, "nodes", key::Integer{1, most_nodes}, scenario.nodes,
            "Number of nodes, named n1, n2 and so on.");
  read_kinds_and_topology(top, scenario);
  scenario.down = read_down(key::take(top, "down", "list of nodes",
                                      "Nodes that stay down until a `restart` fault starts them. "
                                      "Example: `[\"n2\", \"n5..n9\"]`."),
                            scenario.nodes);
  key::read(top, "seed", key::Integer{0, std::numeric_limits<std::uint64_t>::max()}, scenario.seed,
            "Seed for all randomness in the run.");
  key::read(top, "duration", key::positive_duration, scenario.duration,
            "Simulated length of the run.");
  if (const auto until =
          key::take(top, "until", "object", {"Condition that ends the run early.", nullptr, "{}"}))
    scenario.until = read_until(until->object(), format);
}

void read_searches(Reader& top, const ParseContext& context, Scenario& scenario) {
  if (const auto sweep = key::take(top, "sweep", "object",
                                   {"[Values to try](reference/scenarios.md#sweep) for other keys, "
                                    "and the number of runs for each combination.",
                                    nullptr, "{}"})) {
    scenario.sweep = read_sweep(sweep->object());
    scenario.sweep.twins = read_twins_sweep(sweep->object(), context);
  }
  scenario.exploration = read_exploration(top, scenario, context);
  read_edits(top, context, scenario);
  if (const auto fuzz =
          key::take(top, "fuzz", "object",
                    {"[The faults that a campaign may "
                     "generate](reference/limits.md#choose-the-faults-of-a-campaign).",
                     "The faults that the protocol declares", "{}"}))
    (void)read_fuzz_limits(fuzz->object(), context.format, scenario.nodes,
                           context.tables->fault_specs());
}

// `indent` is that of Scenario::resolved. `drafts` take the place of the written faults.
Scenario read_resolved(const ParserTables& tables, const Value& whole, int indent,
                       std::span<const DraftFault> drafts = {}) {
  Reader top(whole);
  Scenario scenario;
  scenario.file = whole.file();
  const Value version = key::need(top, "format", "number", "Version of the file format: `1`.");
  if (version.integer(0, std::numeric_limits<std::uint32_t>::max()) != 1)
    version.fail("format " + version.json().dump() + " is not known; write 1");
  const ProtocolFormat& format = with_client_words(read_protocol(tables, top), top);
  scenario.protocol = format.name;
  scenario.format = &format;
  read_outline(top, format, scenario);

  // The keys of a workload without clients are read only if it has a rate.
  const char* const load = takes_file_workload(format) ? R"({"rate": "10 /s"})" : nullptr;
  Reader workload = key::object(
      top, "workload",
      {"[Clients and their operations](reference/scenarios.md#workload).", nullptr, load});
  ParseContext context{format, scenario.nodes, peek_clients(workload), scenario.duration, nullptr,
                       false,  &tables};
  const auto placement = key::take(
      workload, "placement", "list of regions",
      {"Regions of c1, c2 and so on. The list repeats if it is too short. A region needs no node.",
       "`network.placement`"});
  scenario.network = read_network(
      key::object(
          top, "network",
          "[Latency, bandwidth and reliability](reference/scenarios.md#network) of the network."),
      context, placement);
  context.network = &scenario.network;
  context.kinds = &scenario.kinds;
  scenario.disk = read_disk(key::object(
      top, "disk", "[Latency and bandwidth](reference/scenarios.md#disk) of each node's disk."));
  read_protocol_parts(top, format, scenario);
  scenario.servers = read_servers(top, context);
  scenario.processors = read_processors(top, context);
  key::read(top, "ties", key::choice("planned", "reversed", "shuffled"), scenario.ties,
            "Order of the messages, timers and disk syncs that are due at the same instant: as "
            "scheduled, in reverse, or in a random order from the seed.");
  scenario.workload = read_workload(top.object("workload"), context);
  refuse_oversized_workload(top, scenario);
  key::read(top, "budget", key::choice("none", "majority"), scenario.spare_majority,
            "With `majority`, a fault that would leave no healthy majority [is "
            "skipped](explanation/faults.md#the-fault-budget).");
  scenario.byzantine = byzantine::read_schedule(top, context);
  if (const auto faults = key::take(top, "faults", "list",
                                    "[Faults](reference/scenarios.md#faults), each with one "
                                    "trigger, one action and optionally a duration."))
    scenario.faults = read_faults(*faults, context);
  if (!drafts.empty()) scenario.faults = read_draft_faults(scenario.file, drafts, context);
  scenario.limits = read_fault_limits(top, context, scenario);
  require_processors_for_faults(top, scenario);
  scenario.doubled = read_doubled(top, scenario);
  scenario.expect = read_expect(key::object(top, "expect",
                                            "[Assertions](reference/scenarios.md#expect) about the "
                                            "run, in addition to the invariants of the protocol."),
                                scenario, context);
  if (const auto ignore = top.has("expect") ? top.object("expect").take("ignore") : std::nullopt) {
    for (const Value& rule : ignore->items()) scenario.ignore.push_back(rule.string());
  }
  read_searches(top, context, scenario);
  (void)top.take("values");  // they are put in by now, but suggested for a misspelt key
  for (const char* key : {"extends", "without"}) {
    if (const auto left = top.take(key))
      left->fail_at_key("is allowed only in a file that has its own 'extends' key; leave it out");
  }
  if (key::recording != nullptr) declare_other_keys(top);
  top.finish();
  scenario.resolved = write_json(whole.json(), indent);
  if (runs_programs(format)) programs_table.check(top.value(), scenario);
  return scenario;
}

Scenario read_scenario(const ParserTables& tables, const Document& document) {
  const bool shares = document.json().contains("values");
  Scenario scenario = shares ? read_resolved(tables, Value(with_values(document)), 2)
                             : read_resolved(tables, Value(document), 2);
  scenario.effective = shares ? document.json().dump(2) : scenario.resolved;
  return scenario;
}

std::size_t count_values(const Marks& marks) {
  std::size_t count = 1;
  for (const Marks& child : marks.children) count += count_values(child);
  return count;
}

void set_all(Document& document, const Overrides& overrides) {
  for (const auto& [path, value] : overrides) document.set(path, value);
}

// Cases come first, so that one which sets a whole object leaves the axes within it their say.
void set_point(Document& document, const Sweep& sweep, Overrides point) {
  for (const SweepAxis& axis : sweep.axes) {
    for (std::size_t i = 0; i < axis.cases.size(); ++i) {
      if (std::erase(point, std::pair(axis.path, axis.values[i])) == 0) continue;
      for (const auto& [path, value] : axis.cases[i]) {
        if (value != "null" || !document.erase(path)) document.set(path, value);
      }
    }
  }
  set_all(document, point);
}

std::string describe(const Overrides& point) {
  std::string text;
  for (const auto& [path, value] : point) text += (text.empty() ? "" : ", ") + path + " = " + value;
  return text;
}

// Every point of the sweep must be a scenario; an error names the point it is at.
std::vector<PointFormat> read_points(const ParserTables& tables, const Document& document,
                                     const Scenario& scenario) {
  if (scenario.sweep.axes.empty()) return {{{}, scenario.format, figures_of(scenario)}};
  Reader top(document);
  const Value where = top.need("sweep");
  std::size_t count = 1;
  for (const SweepAxis& axis : scenario.sweep.axes) {
    if (!axis.follows) count *= axis.values.size();
    if (count > most_points)
      where.fail("more than " + std::to_string(most_points) + " points; split the sweep");
  }
  if (count * count_values(document.marks()) > most_sweep_values)
    where.fail("too many points for so large a scenario; split the sweep");
  Document base = document;
  base.erase("sweep");
  base.erase("expect.sweep");
  std::vector<PointFormat> points;
  for (const Overrides& point : sweep_points(scenario.sweep)) {
    try {
      Document at_point = base;
      set_point(at_point, scenario.sweep, point);
      if (const auto own = Reader(at_point).object("expect").take("sweep"))
        own->fail_at_key(
            "applies to the whole sweep; move it to the top-level 'expect' and select points with "
            "'where'");
      const Scenario one = read_scenario(tables, at_point);
      points.push_back({point, one.format, figures_of(one)});
    } catch (const ScenarioError& error) {
      where.fail("at the point " + describe(point) + ": " + error.what());
    }
  }
  return points;
}

Scenario read_whole(const ParserTables& tables, Document document, const Overrides& overrides) {
  document = extended(std::move(document));
  set_all(document, overrides);
  // Only editors use this key. Its path would be wrong in the copies that results keep.
  if (document.json().contains("$schema")) {
    (void)Reader(document).need("$schema").string();
    document.erase("$schema");
  }
  Scenario scenario = read_scenario(tables, document);
  refuse_idle_values(document);
  static const Json::json_pointer claims_at("/expect/sweep");
  if (scenario.sweep.axes.empty() && !document.json().contains(claims_at) &&
      !document.json().contains("values"))
    return scenario;
  const auto points = read_points(tables, document, scenario);
  if (document.json().contains("values")) document = with_values(document);
  if (const auto claims = Reader(document).object("expect").take("sweep"))
    scenario.sweep.claims = read_sweep_claims(*claims, scenario.sweep, points);
  return scenario;
}

// The other keys that need a Document, `extends` and `without`, are errors without one.
bool needs_document(const Json& json) {
  if (!json.is_object()) return true;
  return std::ranges::any_of(json.get_ref<const Json::object_t&>(), [](const auto& member) {
    const std::string_view key = member.first;
    return key == "values" || key == "sweep" ||
           (key == "expect" && member.second.contains("sweep"));
  });
}

// Whole programs check their faults as they are written, and their triggers need a path.
bool needs_written_faults(const Json& json) {
  const auto protocol = json.find("protocol");
  return protocol != json.end() && protocol->is_string() &&
         protocol->get_ref<const std::string&>() == programs_protocol_name;
}

// Nothing if the scenario needs a Document, or has an error, which its text describes better.
std::optional<Scenario> read_directly(const ParserTables& tables, const std::string& name,
                                      const Json& json, std::span<const DraftFault> drafts = {}) {
  // The catalog of keys records only this way of reading, and its sweep has no points.
  if (needs_document(json) && key::recording == nullptr) return std::nullopt;
  if (!drafts.empty() && needs_written_faults(json)) return std::nullopt;
  try {
    std::optional<Scenario> scenario = read_resolved(tables, Value(name, json), -1, drafts);
    scenario->effective = scenario->resolved;
    return scenario;
  } catch (const ScenarioError&) {
    return std::nullopt;
  }
}

Marks marks_for(const Json& json) {
  Marks marks;
  if (!json.is_structured()) return marks;
  marks.children.reserve(json.size());
  for (const Json& member : json) marks.children.push_back(marks_for(member));
  return marks;
}

// Nothing if a path does not fit.
std::optional<Draft> with_overrides(const Draft& draft, const Overrides& overrides) {
  const bool sets_faults = std::ranges::any_of(
      overrides, [](const auto& one) { return one.first.starts_with("faults"); });
  Json json = sets_faults ? written_scenario(draft) : draft.settings;
  Marks marks = marks_for(json);
  try {
    Document document({}, std::move(json), std::move(marks));
    set_all(document, overrides);
    return sets_faults ? draft_of(document.json()) : Draft{document.json(), draft.faults};
  } catch (const ScenarioError&) {
    return std::nullopt;
  }
}

}  // namespace

Overrides overrides_from(const std::string& file, const std::vector<std::string>& settings,
                         const std::optional<std::uint64_t>& seed) {
  Overrides overrides;
  for (const std::string& setting : settings) {
    const auto equals = setting.find('=');
    if (equals == std::string::npos || equals == 0) {
      throw ScenarioError(file, {}, "--set " + setting,
                          "a setting is path=value, as in config.heartbeat=\"20 ms\"");
    }
    overrides.emplace_back(setting.substr(0, equals), setting.substr(equals + 1));
  }
  if (seed) overrides.emplace_back("seed", std::to_string(*seed));
  return overrides;
}

Scenario load_scenario(const ParserTables& tables, const std::string& path,
                       const Overrides& overrides) {
  return read_whole(tables, Document::load(path), overrides);
}

Scenario parse_scenario(const ParserTables& tables, const std::string& name, std::string_view text,
                        const Overrides& overrides) {
  return read_whole(tables, Document::from_text(name, text), overrides);
}

Scenario read_generated(const ParserTables& tables, const std::string& name, const Json& json) {
  if (auto scenario = read_directly(tables, name, json)) return *std::move(scenario);
  return parse_scenario(tables, name, write_json(json), {});
}

Scenario read_draft(const ParserTables& tables, const std::string& name, const Json& settings,
                    const DraftFaults& faults) {
  if (auto scenario = read_directly(tables, name, settings, faults)) return *std::move(scenario);
  return read_generated(tables, name, written_scenario({settings, faults}));
}

Overridden read_overridden(const ParserTables& tables, const std::string& name, const Draft& draft,
                           const Overrides& overrides) {
  if (auto changed = with_overrides(draft, overrides)) {
    if (auto scenario = read_directly(tables, name, changed->settings, changed->faults))
      return {*std::move(changed), *std::move(scenario)};
  }
  Scenario scenario = parse_scenario(tables, name, scenario_text(draft), overrides);
  Draft resolved = draft_of(Json::parse(scenario.resolved));
  return {std::move(resolved), std::move(scenario)};
}

std::vector<Overrides> sweep_points(const Sweep& sweep) {
  std::size_t count = 1;
  std::vector<std::size_t> strides(sweep.axes.size());
  for (std::size_t a = sweep.axes.size(); a-- > 0;) {
    strides[a] = count;
    if (!sweep.axes[a].follows) count *= sweep.axes[a].values.size();
  }
  std::vector<Overrides> points(count);
  for (std::size_t a = 0; a < sweep.axes.size(); ++a) {
    const SweepAxis& axis = sweep.axes[a];
    const std::size_t stride = strides[axis.follows.value_or(a)];
    for (std::size_t p = 0; p < count; ++p)
      points[p].emplace_back(axis.path, axis.values[p / stride % axis.values.size()]);
  }
  return points;
}

Scenario scenario_at(const ParserTables& tables, const Scenario& scenario, const Overrides& point) {
  Document document = Document::from_text(scenario.file, scenario.effective);
  document.erase("sweep");
  document.erase("expect.sweep");
  set_point(document, scenario.sweep, point);
  Scenario at_point = read_scenario(tables, document);
  if (predates_queues(scenario)) at_point.network.queues = false;
  return at_point;
}

}  // namespace lockstep::sim
