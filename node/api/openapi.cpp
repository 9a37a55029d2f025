// The table of calls as a description for OpenAPI's tools (OpenAPI Specification 3.0.3).
#include <algorithm>
#include <cctype>
#include <sstream>
#include <utility>

#include "node/api/routes.hpp"
#include "node/config/json.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

Json parameter_json(std::string_view name, bool in_path) {
  return {{"name", name},
          {"in", in_path ? "path" : "query"},
          {"required", in_path},
          {"schema", {{"type", "string"}}}};
}

Json operation_json(const Route& route, std::size_t largest_body) {
  Json parameters = Json::array();
  if (const std::string_view path = route.path.text(); route.path.has_name()) {
    const std::size_t open = path.find('{') + 1;
    parameters.push_back(parameter_json(path.substr(open, path.find('}') - open), true));
  }
  std::istringstream names{std::string(route.parameters)};
  for (std::string name; names >> name;) parameters.push_back(parameter_json(name, false));
  Json operation{{"summary", route.text},
                 {"x-role", role_of(route.caller)},
                 {"parameters", std::move(parameters)}};
  operation["responses"]["2XX"]["description"] = "done";
  operation["responses"]["default"]["description"] =
      "The request failed or its result is unknown; see outcome";
  operation["responses"]["default"]["content"]["application/json"]["schema"]["$ref"] =
      "#/components/schemas/Outcome";
  if (role_of(route.caller) == "none") operation["security"] = Json::array();
  if (route.body_bytes != no_body)
    operation["requestBody"]["content"]["application/octet-stream"]["schema"] = {
        {"type", "string"},
        {"format", "binary"},
        {"maxLength", std::min(route.body_bytes, largest_body)}};
  return operation;
}

}  // namespace

std::string openapi_text(std::size_t largest_body) {
  Json api = Json::parse(R"({
    "openapi": "3.0.3",
    "info": {"title": "Lockstep", "description": "One member of a Lockstep cluster."},
    "security": [{"token": []}, {}],
    "components": {
      "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
      "schemas": {"Outcome": {"type": "object", "properties": {
        "outcome": {"type": "string"}, "reason": {"type": "string"}}}}}})");
  api["info"]["version"] = version_text();
  for (const Route& route : routes()) {
    std::string method(route.method);
    std::transform(method.begin(), method.end(), method.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    api["paths"][std::string(route.path.text())][method] = operation_json(route, largest_body);
  }
  return dumped(api);
}

}  // namespace lockstep::node
