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
#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/fuzz_limits.hpp"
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
  const Value value = top.need("protocol");
  if (value.json().is_string() && names_program(value.string())) return read_program(tables, value);
  const auto* const name = value.json().get_ptr<const std::string*>();
  if (const ProtocolFormat* const found = name != nullptr ? tables.find_format(*name) : nullptr)
    return *found;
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
  if (const auto value = reader.take("leader_stable_for")) {
    until.leader_stable_for = value->positive_duration();
    if (!has_role(format, "leader"))
      value->fail("the protocol " + format.name + " has no leader; leave the key out");
  }
  if (const auto value = reader.take("recovered_for"))
    until.recovered_for = value->positive_duration();
  reader.finish();
  return until;
}

// Faults and workload name clients, so their number is read ahead of both.
std::uint32_t peek_clients(Reader& workload) {
  const auto clients = workload.take("clients");
  return clients ? static_cast<std::uint32_t>(clients->integer(0, most_clients)) : 0;
}

void read_protocol_parts(Reader& top, const ProtocolFormat& format, Scenario& scenario) {
  Reader config = top.object("config");
  check_config(format, config, scenario.nodes);
  scenario.config = write_json(config.value().json());
  Reader setup = top.object("setup");
  format.read_setup(setup, scenario.nodes);
  scenario.setup = write_json(setup.value().json());
  if (format.judge_parts != nullptr)
    format.judge_parts(config.value(), setup.value(), scenario.nodes);
}

// `indent` is that of Scenario::resolved. `drafts` take the place of the written faults.
Scenario read_resolved(const ParserTables& tables, const Value& whole, int indent,
                       std::span<const DraftFault> drafts = {}) {
  Reader top(whole);
  Scenario scenario;
  scenario.file = whole.file();
  const Value version = top.need("format");
  if (version.integer(0, std::numeric_limits<std::uint32_t>::max()) != 1)
    version.fail("format " + version.json().dump() + " is not known; write 1");
  const ProtocolFormat& format = with_client_words(read_protocol(tables, top), top);
  scenario.protocol = format.name;
  scenario.format = &format;
  scenario.title = top.need("title").string();
  scenario.why = top.string("why", "");
  scenario.source = top.string("source", "");
  scenario.nodes = static_cast<std::uint32_t>(top.integer("nodes", scenario.nodes, 1, most_nodes));
  read_kinds_and_topology(top, scenario);
  scenario.down = read_down(top.take("down"), scenario.nodes);
  scenario.seed = top.integer("seed", scenario.seed, 0, std::numeric_limits<std::uint64_t>::max());
  scenario.duration = top.positive_duration("duration", scenario.duration);
  if (const auto until = top.take("until")) scenario.until = read_until(until->object(), format);

  Reader workload = top.object("workload");
  ParseContext context{format, scenario.nodes, peek_clients(workload), scenario.duration, nullptr,
                       false,  &tables};
  scenario.network = read_network(top.object("network"), context, workload.take("placement"));
  context.network = &scenario.network;
  context.kinds = &scenario.kinds;
  scenario.disk = read_disk(top.object("disk"));
  read_protocol_parts(top, format, scenario);
  scenario.servers = read_servers(top, context);
  scenario.processors = read_processors(top, context);
  scenario.ties = static_cast<Ties>(top.choice("ties", {"planned", "reversed", "shuffled"}, 0));
  scenario.workload = read_workload(top.object("workload"), context);
  refuse_oversized_workload(top, scenario);
  scenario.spare_majority = top.choice("budget", {"none", "majority"}, 0) == 1;
  scenario.byzantine = byzantine::read_schedule(top, context);
  if (const auto faults = top.take("faults")) scenario.faults = read_faults(*faults, context);
  if (!drafts.empty()) scenario.faults = read_draft_faults(scenario.file, drafts, context);
  scenario.limits = read_fault_limits(top, context, scenario);
  require_processors_for_faults(top, scenario);
  scenario.doubled = read_doubled(top, scenario);
  scenario.expect = read_expect(top.object("expect"), scenario, context);
  if (const auto ignore = top.has("expect") ? top.object("expect").take("ignore") : std::nullopt) {
    for (const Value& rule : ignore->items()) scenario.ignore.push_back(rule.string());
  }
  if (const auto sweep = top.take("sweep")) {
    scenario.sweep = read_sweep(sweep->object());
    scenario.sweep.twins = read_twins_sweep(sweep->object(), context);
  }
  scenario.exploration = read_exploration(top, scenario, context);
  read_edits(top, context, scenario);
  if (const auto fuzz = top.take("fuzz"))
    (void)read_fuzz_limits(fuzz->object(), format, scenario.nodes, tables.fault_specs());
  (void)top.take("values");  // they are put in by now, but suggested for a misspelt key
  for (const char* key : {"extends", "without"}) {
    if (const auto left = top.take(key))
      left->fail_at_key("is allowed only in a file that has its own 'extends' key; leave it out");
  }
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
  if (needs_document(json) || (!drafts.empty() && needs_written_faults(json))) return std::nullopt;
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
