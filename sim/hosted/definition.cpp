#include "sim/hosted/definition.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/cluster_layout.hpp"
#include "sim/hosted/fuzzing.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/hosted/service/objects.hpp"
#include "sim/hosted/service/staleness.hpp"
#include "sim/hosted/simulation.hpp"
#include "sim/hosted/storm.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/distribution.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::hosted {
namespace {

std::string read_field(const sim::Value& value, Field::Kind kind, std::uint32_t nodes) {
  switch (kind) {
    case Field::Kind::integer:
      if (value.json().is_number_integer()) break;
      return std::to_string(value.integer(0, INT64_MAX));
    case Field::Kind::boolean: return value.boolean() ? "true" : "false";
    case Field::Kind::text: return json_string(value.string());
    case Field::Kind::duration: return std::to_string(value.duration().ns());
    case Field::Kind::node: return std::to_string(sim::read_node(value, nodes).value());
    case Field::Kind::any: break;
  }
  return value.json().dump();
}

std::string read_fields(sim::Reader& reader, const std::vector<Field>& fields,
                        std::uint32_t nodes) {
  std::string json;
  for (const Field& field : fields) {
    const auto value = field.otherwise.empty() ? reader.need(field.name) : reader.take(field.name);
    json += (json.empty() ? "" : ",") + json_string(field.name) + ":" +
            (value ? read_field(*value, field.kind, nodes) : field.otherwise);
  }
  return "{" + json + "}";
}

void check_request(const PayloadType& request) {
  static const std::set<std::string> timing{"at",   "every", "random", "when", "after",
                                            "from", "until", "times",  "for"};
  const std::string named = "the request " + sim::in_quotes(request.name);
  const sim::FaultSpec* const fault = sim::find_fault_spec(request.name);
  if (timing.contains(request.name) || (fault != nullptr && !fault->yields_to_request))
    throw std::invalid_argument(named + " has a name that scenarios use for faults; rename it");
  if (request.name.empty() || request.name.find(' ') != std::string::npos)
    throw std::invalid_argument(named + " needs a name of one word");
  for (const Field& field : request.fields) {
    if (field.name == "who")
      throw std::invalid_argument(named + " has a field 'who', which is reserved; rename it");
  }
}

// With those that summarise the distributions.
std::vector<std::pair<std::string, std::string>> all_metrics(const Description& description) {
  auto metrics = description.metrics;
  for (const auto& [name, meaning] : description.distributions) {
    for (auto& summary : sim::distribution_metrics(name, meaning))
      metrics.push_back(std::move(summary));
  }
  return metrics;
}

void check_metrics(const Description& description) {
  const auto metrics = all_metrics(description);
  std::set<std::string> taken;
  for (const auto& [name, meaning] : metrics) {
    if (!taken.insert(name).second)
      throw std::invalid_argument("two metrics are called '" + name + "'; rename one");
  }
  taken.insert({"latency_ms", "window_latency_ms", "ok_per_s"});
  for (const auto& [name, meaning] : description.distributions) {
    if (taken.contains(name))
      throw std::invalid_argument("the distribution '" + name + "' has a name in use; rename it");
  }
  for (const auto* builtin :
       {&sim::world_figures(), &sim::leader_figures(), &sim::client_figures()}) {
    if (builtin == &sim::client_figures() && !description.service) continue;
    for (const sim::FigureSpec& figure : *builtin) {
      for (const auto& [name, meaning] : metrics) {
        if (name == figure.name)
          throw std::invalid_argument("the simulator has a metric '" + name + "'; rename yours");
      }
    }
  }
}

sim::StateField state_field(const Field& field) {
  using Kind = sim::StateField::Kind;
  const bool number = field.kind == Field::Kind::integer || field.kind == Field::Kind::duration;
  if (number) return {field.name, Kind::number};
  return {field.name, field.kind == Field::Kind::node ? Kind::nodes : Kind::text};
}

sim::FigureKind figure_kind(const std::string& name) {
  if (name.ends_with("_at_ms")) return sim::FigureKind::instant;
  return name.ends_with("_ms") ? sim::FigureKind::duration : sim::FigureKind::number;
}

std::string read_operation(const Service& service, const PayloadType& type, sim::Reader& arguments,
                           std::uint32_t nodes) {
  const Payload request{type.name, read_fields(arguments, type.fields, nodes)};
  if (service.has_transactions()) {
    const std::string error = steps_error(service, JsonTree::parse(request.body).value());
    if (!error.empty()) arguments.fail("steps", error);
  }
  if (service.kind == Service::Kind::custom) return request.body;
  const OperationId identity = identity_of(request);
  if ((identity.client == 0) != (identity.serial == 0))
    arguments.fail("an identity consists of 'client' and 'serial', each from 1; give both or none");
  sim::HistoryOperation operation = history_entry(service, request);
  if (service.kind == Service::Kind::single_register) operation.key = Service::register_key;
  if (const auto expected = type.name == "cas" ? arguments.take("expected") : std::nullopt) {
    if (!expected->json().is_null()) operation.expected = expected->string();
  }
  const Payload identified = with_identity(request_for(service, operation), identity);
  return with_session(identified, session_of(request)).body;
}

void add_service(const Service& service, sim::ProtocolFormat& format) {
  format.has_clients = true;
  for (const PayloadType& type : service.operations) format.operations.push_back(type.name);
  std::vector<std::string> rules{service.models.at(0).rule, malformed_reply};
  for (const ConsistencyModel* model : sim::promised_models(service)) {
    if (std::ranges::count(rules, model->rule) == 0) rules.push_back(model->rule);
  }
  if (std::ranges::count(rules, linearizability_rule) == 0 && !service.has_transactions())
    rules.emplace_back(linearizability_rule);
  for (const sim::FigureSpec& figure : staleness_figures(service)) {
    if (std::ranges::count(format.figures, figure.name, &sim::FigureSpec::name) > 0)
      throw std::invalid_argument("a service has the metric '" + std::string(figure.name) +
                                  "'; rename yours");
    format.figures.push_back(figure);
  }
  for (const std::string& rule : rules) {
    if (std::count(format.rules.begin(), format.rules.end(), rule) > 0)
      throw std::invalid_argument("a service has the invariant '" + rule + "'; rename yours");
    format.rules.push_back(rule);
  }
  format.witnesses.insert(format.witnesses.end(), {"client_retried", result_checked});
  format.read_arguments = [&service, read_request = format.read_arguments](const std::string& verb,
                                                                           sim::Reader& arguments,
                                                                           std::uint32_t nodes) {
    const PayloadType* const type = service.find(verb);
    return type != nullptr ? read_operation(service, *type, arguments, nodes)
                           : read_request(verb, arguments, nodes);
  };
}

// The result refers to the description.
sim::ProtocolFormat format_of(const Description& description) {
  sim::ProtocolFormat format;
  format.name = description.name;
  format.read_setup = [](sim::Reader& setup, std::uint32_t) { setup.finish(); };
  format.has_records = description.durable || description.folders;
  for (const std::string& role : description.roles)
    (is_target(role) ? format.roles : format.other_roles).push_back(role);
  for (const PayloadType& request : description.requests) format.verbs.push_back(request.name);
  format.read_arguments = [&description](const std::string& verb, sim::Reader& arguments,
                                         std::uint32_t nodes) {
    const auto& fields = find_type(description.requests, verb)->fields;
    return fields.empty() ? "" : read_fields(arguments, fields, nodes);
  };
  for (const PayloadType& message : description.messages) {
    std::set<std::string> paths;
    for (const Field& field : message.fields) paths.insert(field.name);
    format.messages.push_back({message.name, {paths.begin(), paths.end()}});
  }
  format.witnesses = sim::with_those_of_the_world(description.coverage, format.has_records);
  format.rules = description.invariants;
  format.rules.insert(format.rules.end(), description.liveness.begin(), description.liveness.end());
  format.rules.insert(format.rules.end(),
                      {"recovery", "internal check", machine_failure, StormDetector::rule});
  if (!description.library.empty()) format.rules.emplace_back(library_failure);
  format.liveness_rules = description.liveness;
  for (const Field& setting : description.settings) format.server_keys.push_back(setting.name);
  for (const Field& field : description.state) format.state.push_back(state_field(field));
  // A FigureSpec only refers to its texts, and the description lacks those of the summaries.
  static std::set<std::pair<std::string, std::string>> kept_texts;
  for (const auto& metric : all_metrics(description)) {
    const auto& [name, meaning] = *kept_texts.insert(metric).first;
    format.figures.push_back({name, figure_kind(name), meaning});
  }
  if (description.service) add_service(*description.service, format);
  add_administration(description, format);
  if (description.byzantine) byzantine::attach(format, *description.byzantine);
  if (description.checks) description.checks->add_rules(format);
  return format;
}

}  // namespace

std::string Definition::read_config(sim::Reader& config, std::uint32_t nodes) const {
  std::string json = read_fields(config, description_.settings, nodes);
  config.finish();
  if (has_initial_voters(description_)) {
    const auto count = sim::Json::parse(json)[initial_voters];
    if (count < 0 || count > nodes)
      config.fail("'initial_voters' must be from 1 to the number of nodes, or 0 for all of them");
  }
  if (const std::string error = config_error(json, nodes); !error.empty()) config.fail(error);
  return json;
}

sim::Protocol protocol_of(std::shared_ptr<const Definition> definition) {
  const Description& description = definition->description();
  for (const PayloadType& request : description.requests) check_request(request);
  check_metrics(description);
  check_kinds(description);
  sim::Protocol protocol;
  protocol.format = format_of(description);
  protocol.format.definition = std::move(definition);
  protocol.run = simulate;
  protocol.make_machine = make_encoded_machine;
  protocol.make_replay = make_replayed_cluster;
  protocol.attacks = attacks_of(description);
  protocol.attacks->linearizable =
      description.service && description.service->models.at(0).is_linearizable();
  return protocol;
}

const Definition* definition_of(const sim::Scenario& scenario) {
  return scenario.format == nullptr ? nullptr : scenario.format->definition.get();
}

std::string config_of(const sim::Scenario& scenario, NodeId node) {
  const auto own = scenario.servers.find(node);
  const bool differs = own != scenario.servers.end() && !own->second.config.empty();
  const std::string& text = differs ? own->second.config : scenario.config;
  const auto document = text == "{}" ? sim::Document(scenario.file, sim::Json::object(), {})
                                     : sim::Document::from_text(scenario.file, text);
  sim::Reader reader(document);
  return definition_of(scenario)->read_config(reader, scenario.nodes);
}

}  // namespace lockstep::hosted
