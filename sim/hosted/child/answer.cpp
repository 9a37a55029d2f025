#include "sim/hosted/child/answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/text/one_line.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/child/short_durations.hpp"
#include "sim/hosted/child/signatures.hpp"
#include "sim/hosted/declared_limits.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/wire_size.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::child {
namespace {

using text::JsonPart;

void require_kind(const JsonTree& value, JsonPart kind) {
  if (value.kind == kind) return;
  const char* expected = kind == JsonPart::object   ? "an object"
                         : kind == JsonPart::list   ? "a list"
                         : kind == JsonPart::text   ? "a string"
                         : kind == JsonPart::number ? "a number"
                                                    : "true or false";
  bad_answer(fmt::format("expected {}{}, not {}", expected,
                         value.key.empty() ? "" : " for " + sim::in_quotes(value.key),
                         sim::in_quotes(value.dump())));
}

const JsonTree& need(const JsonTree& object, std::string_view key, JsonPart kind) {
  const JsonTree* value = member(object, key, kind);
  if (value == nullptr)
    bad_answer(fmt::format("'{}' is missing in {}", key, sim::in_quotes(object.dump())));
  return *value;
}

// A program receives nodes and durations as numbers, even if it writes them as a scenario does.
std::string default_of(const hosted::Field& field, const JsonTree& value) {
  using Kind = hosted::Field::Kind;
  if (value.kind != JsonPart::text || (field.kind != Kind::node && field.kind != Kind::duration))
    return value.dump();
  const std::string& text = value.scalar;
  if (field.kind == Kind::duration) {
    if (const auto duration = parse_duration(text)) return std::to_string(duration->ns());
  } else if (const auto number = JsonTree::parse(text.starts_with('n') ? text.substr(1) : "")) {
    if (number->integer() > 0) return number->dump();
  }
  return value.dump();
}

std::vector<hosted::Field> fields_at(const JsonTree& object, std::string_view key) {
  const std::vector<std::string> kinds{"integer", "boolean", "text", "duration", "node", "any"};
  std::vector<hosted::Field> fields;
  for (const JsonTree& item : list_at(object, key)) {
    allow_keys(item, {"name", "kind", "default", "examples"});
    const std::string& kind = need_text(item, "kind");
    const auto found = std::find(kinds.begin(), kinds.end(), kind);
    if (found == kinds.end())
      bad_answer("unknown kind " + sim::in_quotes(kind) + "; " + sim::suggestion(kind, kinds));
    hosted::Field field{need_text(item, "name"),
                        static_cast<hosted::Field::Kind>(found - kinds.begin())};
    if (const JsonTree* otherwise = item.find("default"))
      field.otherwise = default_of(field, *otherwise);
    for (const JsonTree& example : list_at(item, "examples"))
      field.examples.push_back(example.dump());
    fields.push_back(std::move(field));
  }
  return fields;
}

std::vector<hosted::PayloadType> types_at(const JsonTree& object, std::string_view key) {
  std::vector<hosted::PayloadType> types;
  for (const JsonTree& item : list_at(object, key)) {
    allow_keys(item, {"name", "fields"});
    types.push_back({need_text(item, "name"), fields_at(item, "fields")});
  }
  return types;
}

void read_declared_limits(const JsonTree& object, hosted::Fuzzing& fuzzing) {
  for (const auto& [key, count] :
       {std::pair{"max_down", &fuzzing.max_down}, std::pair{"max_crashed", &fuzzing.max_crashed}}) {
    if (member(object, key, JsonPart::number) != nullptr)
      *count = static_cast<std::uint32_t>(integer_at(object, key, 0, UINT32_MAX));
  }
  for (const auto& [key, time] :
       {std::pair{"recovery_time", &fuzzing.recovery_time},
        std::pair{"max_pause", &fuzzing.max_pause}, std::pair{"max_jump", &fuzzing.max_jump},
        std::pair{"max_skew", &fuzzing.max_skew}}) {
    if (member(object, key, JsonPart::number) != nullptr)
      *time = Duration(need_integer(object, key));
  }
  for (const JsonTree& node : list_at(object, "never_fail"))
    fuzzing.never_fail.push_back(node.kind == JsonPart::number ? "n" + node.scalar : node.scalar);
  if (const JsonTree* drift = member(object, "max_drift", JsonPart::number))
    fuzzing.max_drift = std::strtod(drift->scalar.c_str(), nullptr);
}

hosted::Fuzzing read_fuzzing(const JsonTree& object) {
  allow_keys(object, {"faults", "timescale", "latency", "recovers_within", "needs_majority",
                      "min_nodes", "max_nodes", "max_down", "max_crashed", "recovery_time",
                      "never_fail", "max_pause", "max_drift", "max_jump", "max_skew"});
  hosted::Fuzzing fuzzing;
  read_declared_limits(object, fuzzing);
  if (member(object, "faults", JsonPart::list) != nullptr)
    fuzzing.faults = texts_at(object, "faults");
  fuzzing.timescale = Duration(integer_at(object, "timescale", fuzzing.timescale.ns()));
  fuzzing.latency = Duration(integer_at(object, "latency", fuzzing.latency.ns()));
  if (member(object, "recovers_within", JsonPart::number) != nullptr)
    fuzzing.recovers_within = Duration(need_integer(object, "recovers_within"));
  fuzzing.needs_majority = boolean_at(object, "needs_majority", fuzzing.needs_majority);
  fuzzing.min_nodes =
      static_cast<std::uint32_t>(integer_at(object, "min_nodes", fuzzing.min_nodes, UINT32_MAX));
  fuzzing.max_nodes =
      static_cast<std::uint32_t>(integer_at(object, "max_nodes", fuzzing.max_nodes, UINT32_MAX));
  return fuzzing;
}

hosted::MachineKind read_machine_kind(const JsonTree& object) {
  allow_keys(object, {"name", "nodes", "min_nodes", "max_nodes", "requests", "serves", "checked"});
  const auto count = [&](std::string_view key, std::int64_t otherwise) {
    return static_cast<std::uint32_t>(integer_at(object, key, otherwise, 1'000'000));
  };
  return {.name = need_text(object, "name"),
          .nodes = count("nodes", 1),
          .min_nodes = count("min_nodes", 0),
          .max_nodes = count("max_nodes", 0),
          .requests = texts_at(object, "requests"),
          .serves = boolean_at(object, "serves", false),
          .checked = boolean_at(object, "checked", false)};
}

std::optional<hosted::ConnectionSettings> read_connections(const JsonTree& description) {
  hosted::ConnectionSettings settings;
  const JsonTree* value = description.find("connections");
  if (value == nullptr || value->kind != JsonPart::object)
    return boolean_at(description, "connections", false) ? std::optional(settings) : std::nullopt;
  allow_keys(*value, {"detect_within", "reopen_within"});
  settings.detect_within =
      Duration(integer_at(*value, "detect_within", settings.detect_within.ns()));
  settings.reopen_within =
      Duration(integer_at(*value, "reopen_within", settings.reopen_within.ns()));
  return settings;
}

byzantine::Progress read_progress(const JsonTree& object) {
  const std::vector<std::string> names{"continuous", "once", "broadcast"};
  const std::string name = text_at(object, "progress");
  if (name == "none") return byzantine::Progress::none;
  const auto found = name.empty() ? names.begin() : std::find(names.begin(), names.end(), name);
  if (found == names.end())
    bad_answer("'progress' must be continuous, once, broadcast or none, not " +
               sim::in_quotes(name));
  return static_cast<byzantine::Progress>(found - names.begin());
}

byzantine::Timing read_timing(const JsonTree& object) {
  const std::vector<std::string> names{"", "synchronous", "partially_synchronous", "asynchronous"};
  const auto found = std::ranges::find(names, text_at(object, "timing"));
  if (found == names.end())
    bad_answer("'timing' must be synchronous, partially_synchronous or asynchronous, not " +
               sim::in_quotes(text_at(object, "timing")));
  return static_cast<byzantine::Timing>(found - names.begin());
}

std::vector<hosted::Payload> read_prototypes(const JsonTree& object,
                                             const std::vector<hosted::PayloadType>& types) {
  std::vector<hosted::Payload> prototypes;
  for (const JsonTree& item : list_at(object, "prototypes")) {
    allow_keys(item, {"type", "body"});
    const std::string& type = need_text(item, "type");
    if (hosted::find_type(types, type) == nullptr)
      bad_answer("the prototype " + sim::in_quotes(type) + " is no type of message");
    prototypes.push_back({type, need(item, "body", JsonPart::object).dump()});
  }
  return prototypes;
}

// A type without a prototype gets one from the defaults of its fields.
std::vector<hosted::Payload> with_default_prototypes(
    std::vector<hosted::Payload> prototypes, const std::vector<hosted::PayloadType>& types) {
  for (const hosted::PayloadType& type : types) {
    if (std::ranges::count(prototypes, type.name, &hosted::Payload::type) == 0)
      hosted::convert(prototypes.emplace_back(), type);
  }
  return prototypes;
}

// The fields about which a traitor can lie: all but the signatures.
std::vector<sim::MessageFormat> changeable_fields(const std::vector<hosted::PayloadType>& types) {
  std::vector<sim::MessageFormat> messages;
  for (const hosted::PayloadType& type : types) {
    std::vector<std::string> paths;
    for (const hosted::Field& field : type.fields) {
      if (!("." + field.name).ends_with(".signature")) paths.push_back(field.name);
    }
    std::sort(paths.begin(), paths.end());
    messages.push_back({type.name, std::move(paths)});
  }
  return messages;
}

void require_field(const std::string& path, const std::vector<sim::MessageFormat>& messages) {
  std::vector<std::string> known;
  for (const auto& message : messages)
    known.insert(known.end(), message.fields.begin(), message.fields.end());
  if (std::find(known.begin(), known.end(), path) != known.end()) return;
  bad_answer("the Byzantine declaration names the field " + sim::in_quotes(path) +
             ", which no message has; " + sim::suggestion(path, known));
}

byzantine::Declaration read_declaration(const JsonTree& object,
                                        const std::vector<hosted::PayloadType>& messages) {
  allow_keys(object,
             {"round", "phase", "phases", "nodes_per_fault", "first_round", "has_leaders",
              "reliable_links", "decision", "proposal", "traitors_propose", "progress", "timing",
              "max_delay", "max_faulty", "has_coin", "has_stakes", "adversaries", "prototypes"});
  byzantine::Declaration declared;
  declared.messages = changeable_fields(messages);
  const std::vector<std::string> round = texts_at(object, "round");
  const std::string phase = text_at(object, "phase");
  for (const std::string& path : round) require_field(path, declared.messages);
  if (!phase.empty()) require_field(phase, declared.messages);
  declared.position = byzantine::position_in_fields(round, phase);
  declared.has_rounds = !round.empty();
  declared.phases = texts_at(object, "phases");
  if (object.find("nodes_per_fault") != nullptr) {
    const auto each = static_cast<std::uint32_t>(need_integer(object, "nodes_per_fault", 1, 1000));
    declared.fault_bound = [each](std::uint32_t nodes) { return (nodes - 1) / each; };
    declared.faulty_share = {1, each};
  }
  if (member(object, "max_faulty", JsonPart::number) != nullptr) {
    const auto most = static_cast<std::uint32_t>(need_integer(object, "max_faulty", 0, UINT32_MAX));
    declared.fault_bound = [most, usual = declared.fault_bound](std::uint32_t nodes) {
      return std::min(most, usual(nodes));
    };
  }
  declared.timing = read_timing(object);
  declared.max_delay = Duration(integer_at(object, "max_delay", 0));
  declared.has_coin = boolean_at(object, "has_coin", false);
  const std::vector<hosted::Payload> prototypes = read_prototypes(object, messages);
  declared.prototypes = with_default_prototypes(prototypes, messages);
  declared.first_round =
      static_cast<std::uint64_t>(integer_at(object, "first_round", 1, INT32_MAX));
  declared.has_leaders = boolean_at(object, "has_leaders", declared.has_leaders);
  declared.reliable_links = boolean_at(object, "reliable_links", declared.reliable_links);
  if (object.find("decision") != nullptr) declared.decision = text_at(object, "decision");
  if (object.find("proposal") != nullptr) declared.proposal = text_at(object, "proposal");
  declared.traitors_propose = boolean_at(object, "traitors_propose", declared.traitors_propose);
  declared.progress = read_progress(object);
  // A program may write its fields in another order than it describes them.
  declared.resign = resigner_for(prototypes);
  declared.resign_reply = sign_again;
  return declared;
}

}  // namespace

void bad_answer(const std::string& problem) {
  throw hosted::failure_with_details("gave an invalid answer", problem);
}

void allow_keys(const JsonTree& object, std::initializer_list<std::string_view> keys) {
  require_kind(object, JsonPart::object);
  for (const JsonTree& item : object.items) {
    if (std::find(keys.begin(), keys.end(), item.key) != keys.end()) continue;
    bad_answer("unknown key " + sim::in_quotes(item.key) + "; " +
               sim::suggestion(item.key, std::vector<std::string>(keys.begin(), keys.end())));
  }
}

void refuse_misspelt_keys(const JsonTree& object, const std::vector<std::string>& keys) {
  for (const JsonTree& item : object.items) {
    if (std::ranges::count(keys, item.key) > 0) continue;
    const std::string meant = sim::nearest(item.key, keys);
    if (!meant.empty() && object.find(meant) == nullptr)
      bad_answer("unknown key " + sim::in_quotes(item.key) + "; did you mean '" + meant + "'?");
  }
}

const JsonTree* member(const JsonTree& object, std::string_view key, JsonPart kind) {
  require_kind(object, JsonPart::object);
  const JsonTree* value = object.find(key);
  if (value == nullptr || value->kind == JsonPart::null) return nullptr;
  require_kind(*value, kind);
  return value;
}

const std::string& need_text(const JsonTree& object, std::string_view key) {
  return need(object, key, JsonPart::text).scalar;
}

std::int64_t need_integer(const JsonTree& object, std::string_view key, std::int64_t least,
                          std::int64_t most) {
  const JsonTree& value = need(object, key, JsonPart::number);
  const auto number = value.integer();
  if (!number || *number < least || *number > most) {
    bad_answer(fmt::format("'{}' must be an integer from {} to {}, not {}", key, least, most,
                           sim::in_quotes(value.scalar)));
  }
  return *number;
}

std::string text_at(const JsonTree& object, std::string_view key) {
  const JsonTree* value = member(object, key, JsonPart::text);
  return value == nullptr ? "" : value->scalar;
}

std::int64_t integer_at(const JsonTree& object, std::string_view key, std::int64_t otherwise,
                        std::int64_t most) {
  if (member(object, key, JsonPart::number) == nullptr) return otherwise;
  return need_integer(object, key, 0, most);
}

bool boolean_at(const JsonTree& object, std::string_view key, bool otherwise) {
  const JsonTree* value = member(object, key, JsonPart::truth);
  return value == nullptr ? otherwise : value->scalar == "true";
}

const std::vector<JsonTree>& list_at(const JsonTree& object, std::string_view key) {
  static const std::vector<JsonTree> empty;
  const JsonTree* value = member(object, key, JsonPart::list);
  return value == nullptr ? empty : value->items;
}

std::vector<std::string> texts_at(const JsonTree& object, std::string_view key) {
  std::vector<std::string> texts;
  for (const JsonTree& item : list_at(object, key)) {
    require_kind(item, JsonPart::text);
    texts.push_back(item.scalar);
  }
  return texts;
}

std::vector<hosted::PayloadType> payload_types_at(const JsonTree& object, std::string_view key) {
  return types_at(object, key);
}

hosted::Description read_description(std::string name, const JsonTree& answer) {
  allow_keys(
      answer,
      {"version",    "settings",  "messages",      "requests",   "state",        "roles",
       "invariants", "liveness",  "coverage",      "metrics",    "durable",      "fuzzing",
       "imports",    "byzantine", "notices",       "checks",     "wire_layouts", "local_delivery",
       "service",    "timers",    "library",       "folders",    "connections",  "administration",
       "warnings",   "kinds",     "distributions", "reads_time", "has_monitors", "has_neighbours",
       "sentences"});
  if (const auto version = need_integer(answer, "version"); version != 1)
    bad_answer(fmt::format("version {} of the step protocol is not supported; use 1", version));
  hosted::Description description{.name = std::move(name)};
  description.settings = fields_at(answer, "settings");
  description.messages = types_at(answer, "messages");
  description.requests = types_at(answer, "requests");
  description.state = fields_at(answer, "state");
  description.timers = texts_at(answer, "timers");
  description.roles = texts_at(answer, "roles");
  description.invariants = texts_at(answer, "invariants");
  description.liveness = texts_at(answer, "liveness");
  if (const JsonTree* sentences = member(answer, "sentences", JsonPart::object)) {
    for (const JsonTree& one : sentences->items)
      description.sentences.emplace_back(one.key, text::one_line(need_text(*sentences, one.key)));
  }
  description.coverage = texts_at(answer, "coverage");
  description.durable = boolean_at(answer, "durable", false);
  for (const JsonTree& metric : list_at(answer, "metrics")) {
    allow_keys(metric, {"name", "meaning"});
    description.metrics.emplace_back(need_text(metric, "name"), text_at(metric, "meaning"));
  }
  for (const JsonTree& metric : list_at(answer, "distributions")) {
    allow_keys(metric, {"name", "meaning"});
    description.distributions.emplace_back(need_text(metric, "name"), text_at(metric, "meaning"));
  }
  for (const JsonTree& kind : list_at(answer, "kinds"))
    description.kinds.push_back(read_machine_kind(kind));
  description.has_neighbours = boolean_at(answer, "has_neighbours", false);
  description.reads_time = boolean_at(answer, "reads_time", false);
  description.has_monitors = boolean_at(answer, "has_monitors", false);
  const std::vector<hosted::PayloadType> notices = types_at(answer, "notices");
  for (const JsonTree& declared : list_at(answer, "checks"))
    hosted::add_standard_check(description, declared, notices);
  if (const JsonTree* layouts = member(answer, "wire_layouts", JsonPart::object))
    description.wire_layouts = hosted::WireLayouts::read(*layouts);
  description.local_delivery = boolean_at(answer, "local_delivery", false);
  if (const JsonTree* fuzzing = member(answer, "fuzzing", JsonPart::object))
    description.fuzzing = read_fuzzing(*fuzzing);
  if (const JsonTree* declared = member(answer, "byzantine", JsonPart::object)) {
    description.byzantine =
        std::make_shared<byzantine::Declaration>(read_declaration(*declared, description.messages));
  }
  description.connections = read_connections(answer);
  description.folders = boolean_at(answer, "folders", false);
  description.library = text_at(answer, "library");
  description.administration = texts_at(answer, "administration");
  hosted::complete_administration(description);
  hosted::apply_timing(description);
  description.warnings = short_durations_in(description);
  for (const std::string& warning : texts_at(answer, "warnings"))
    description.warnings.push_back(text::one_line(warning));
  return description;
}

}  // namespace lockstep::child
