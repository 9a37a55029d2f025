// A request template: how to write an operation as an HTTP request, and what each reply means.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/hosted/programs/clients/http_reply.hpp"
#include "sim/hosted/programs/clients/json_path.hpp"
#include "sim/hosted/programs/clients/result.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim::programs {

// Where something is in a reply. With neither a header nor a path, it is the whole body.
struct ReplyPlace {
  std::string text = "body";  // as the scenario has it
  std::string header = {};
  std::optional<JsonPath> path = {};
  std::vector<std::string> decodings = {};

  // Nothing if the reply lacks it, or if it cannot be decoded.
  [[nodiscard]] std::optional<Json> find_in(const HttpReply& reply) const;
};

struct ReplyCondition {
  std::vector<int> statuses;  // empty: any
  std::string body = {};
  std::vector<std::pair<ReplyPlace, Json>> json = {};
};
using ReplyConditions = std::vector<ReplyCondition>;  // alternatives

using PlaceholderValues = std::map<std::string, std::string, std::less<>>;

struct HttpTemplate {
  std::string method, path;
  std::map<std::string, std::string> headers;
  Json body = "";
  std::optional<ReplyPlace> value, version;
  ReplyConditions ok, absent, not_swapped, fail, unknown, redirect;

  [[nodiscard]] bool mentions(const std::string& placeholder) const;
  [[nodiscard]] std::string target(const PlaceholderValues& values) const;
  [[nodiscard]] std::string request(const std::string& host, const std::string& target,
                                    const PlaceholderValues& values) const;
  [[nodiscard]] bool redirects(const HttpReply& reply) const;
  // `swapped` is set if the reply matches `ok`.
  [[nodiscard]] ClientResult interpret(const HttpReply& reply) const;
};

// By operation, and under "cas_absent" and "setup".
using HttpTemplates = std::map<std::string, HttpTemplate>;

// Throws ScenarioError.
[[nodiscard]] HttpTemplates read_http_templates(Reader http,
                                                const std::vector<std::string>& own_operations);

}  // namespace lockstep::sim::programs
