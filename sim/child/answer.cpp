#include "sim/child/answer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario/document.hpp"
#include "sim/scenario/suggest.hpp"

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
    if (const JsonTree* otherwise = item.find("default")) field.otherwise = otherwise->dump();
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

hosted::Fuzzing read_fuzzing(const JsonTree& object) {
  allow_keys(object, {"faults", "timescale", "latency", "recovers_within", "needs_majority",
                      "min_nodes", "max_nodes"});
  hosted::Fuzzing fuzzing;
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

}  // namespace

void bad_answer(const std::string& problem) {
  throw hosted::MachineFailed(hosted::machine_failure, "gave an invalid answer: " + problem);
}

void allow_keys(const JsonTree& object, std::initializer_list<std::string_view> keys) {
  require_kind(object, JsonPart::object);
  for (const JsonTree& item : object.items) {
    if (std::find(keys.begin(), keys.end(), item.key) != keys.end()) continue;
    bad_answer("unknown key " + sim::in_quotes(item.key) + "; " +
               sim::suggestion(item.key, std::vector<std::string>(keys.begin(), keys.end())));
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

hosted::Description read_description(std::string name, const JsonTree& answer) {
  allow_keys(answer, {"version", "settings", "messages", "requests", "state", "roles", "invariants",
                      "liveness", "coverage", "metrics", "durable", "fuzzing", "imports"});
  if (const auto version = need_integer(answer, "version"); version != 1)
    bad_answer(fmt::format("version {} of the step protocol is not supported; use 1", version));
  hosted::Description description{.name = std::move(name)};
  description.settings = fields_at(answer, "settings");
  description.messages = types_at(answer, "messages");
  description.requests = types_at(answer, "requests");
  description.state = fields_at(answer, "state");
  description.roles = texts_at(answer, "roles");
  description.invariants = texts_at(answer, "invariants");
  description.liveness = texts_at(answer, "liveness");
  description.coverage = texts_at(answer, "coverage");
  description.durable = boolean_at(answer, "durable", false);
  for (const JsonTree& metric : list_at(answer, "metrics")) {
    allow_keys(metric, {"name", "meaning"});
    description.metrics.emplace_back(need_text(metric, "name"), text_at(metric, "meaning"));
  }
  if (const JsonTree* fuzzing = member(answer, "fuzzing", JsonPart::object))
    description.fuzzing = read_fuzzing(*fuzzing);
  return description;
}

}  // namespace lockstep::child
