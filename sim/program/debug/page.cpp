#include "sim/program/debug/page.hpp"

#include <algorithm>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/report/page.hpp"
#include "sim/scenario/edits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/fabric/fabric.hpp"

namespace lockstep::sim::debugger {
namespace {

// The page replaces $n with a new number for each request, so that written values differ.
std::string example_value(const hosted::Field& field) {
  using Kind = hosted::Field::Kind;
  if (!field.examples.empty()) return field.examples.front();
  switch (field.kind) {
    case Kind::boolean: return "true";
    case Kind::text: return field.name == "key" ? R"("k1")" : R"("v$n")";
    case Kind::duration: return R"("100 ms")";
    case Kind::node: return R"("n1")";
    default: return field.kind == Kind::any && field.otherwise == "null" ? "null" : "$n";
  }
}

std::string example_fields(const hosted::PayloadType& type) {
  std::string text;
  for (const hosted::Field& field : type.fields) {
    if (field.name == "client" || field.name == "serial") {
      if (!field.otherwise.empty()) continue;  // an operation's identity is filled in
    }
    text += (text.empty() ? "" : ", ") + Json(field.name).dump() + ": " + example_value(field);
  }
  return "{" + text + "}";
}

// In the notation of `workload.script`.
std::string example_operation(const ProtocolFormat& format, const std::string& name) {
  const hosted::Service* const service = hosted::service_of(format);
  if (service != nullptr && service->has_transactions())
    return R"({"steps": [{"verb": "get", "key": "k1"}]})";
  if (service != nullptr && service->kind == hosted::Service::Kind::custom)
    return example_fields(*service->find(name));
  if (name == "post") return R"("v$n")";
  if (name == "get" || name == "delete") return R"("k1")";
  return name == "cas" ? R"({"k1": [null, "v$n"]})" : R"({"k1": "v$n"})";
}

// Empty if the request takes no arguments.
std::string example_request(const ProtocolFormat& format, const std::string& name) {
  if (!format.definition) return name == format.verb_with_to ? R"({"to": "n2"})" : "";
  for (const hosted::PayloadType& type : format.definition->description().requests) {
    if (type.name == name && !type.fields.empty()) return example_fields(type);
  }
  return {};
}

Json trigger_events(const ProtocolFormat& format, const std::vector<std::string>& roles) {
  Json events = Json::array();
  for (const std::string& role : roles) events.push_back("becomes " + role);
  for (const char* verb : {"sends ", "receives "}) {
    for (const MessageFormat& message : format.messages) events.push_back(verb + message.name);
  }
  events.push_back("becomes down");
  events.push_back("starts");
  return events;
}

}  // namespace

std::string page_html() {
  std::string scripts;
  for (const std::string_view part : page::scripts()) scripts += part;
  for (const auto& picture : page::pictures()) scripts += picture.second;
  const std::pair<std::string, std::string> parts[] = {
      {"{{script}}", scripts + std::string(page_script)},
      {"{{diagram}}", std::string(page::diagram())},
      {"{{style}}", std::string(page::style()) + std::string(page_style)}};
  std::string html(page_document);
  for (const auto& [mark, text] : parts) html.replace(html.find(mark), mark.size(), text);
  return html;
}

Json page_choices(const Scenario& scenario) {
  const ProtocolFormat& format = *scenario.format;
  std::vector<std::string> roles = format.roles;
  roles.insert(roles.end(), format.other_roles.begin(), format.other_roles.end());
  Json choices{{"title", scenario.title},
               {"file", scenario.file},
               {"started", scenario.nodes - scenario.down.size() + scenario.workload.clients},
               {"events", trigger_events(format, roles)}};
  for (const char* list : {"clients", "operations", "requests"}) choices[list] = Json::array();
  const Endpoints endpoints{scenario.nodes, scenario.workload.clients};
  for (std::uint32_t c = endpoints.nodes; c < endpoints.size(); ++c)
    choices["clients"].push_back(display_name(endpoints.id(c)));
  for (const std::string& name : format.operations) {
    if (!is_editable_request(format, name)) continue;
    choices["operations"].push_back({{"name", name}, {"example", example_operation(format, name)}});
  }
  for (const std::string& name : format.verbs) {
    if (is_editable_request(format, name))
      choices["requests"].push_back({{"name", name}, {"example", example_request(format, name)}});
  }
  return choices;
}

}  // namespace lockstep::sim::debugger
