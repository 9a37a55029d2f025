#include "sim/hosted/programs/clients/http_template.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "sim/hosted/programs/clients/encodings.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim::programs {
namespace {

std::vector<std::string> split_at_any(std::string_view text, std::string_view separators) {
  std::vector<std::string> parts(1);
  for (const char letter : text) {
    if (separators.find(letter) == std::string_view::npos)
      parts.back() += letter;
    else
      parts.emplace_back();
  }
  return parts;
}

// Throws std::invalid_argument for an unknown encoding.
std::string fill_text(std::string_view text, const PlaceholderValues& values, bool is_url) {
  std::string filled;
  for (std::size_t end = 0; (end = text.find('}')) != std::string_view::npos;) {
    const std::string_view piece = text.substr(0, end + 1);
    text.remove_prefix(end + 1);
    const std::size_t begin = piece.rfind('{');
    std::vector<std::string> words = split_at_any(piece.substr(begin + 1, end - begin - 1), "|");
    const auto found = values.find(words.front());
    if (begin == std::string_view::npos || found == values.end()) {
      filled += piece;
      continue;
    }
    if (is_url && words.back() != "url") words.emplace_back("url");
    std::optional<std::string> value = found->second;
    for (std::size_t i = 1; i < words.size(); ++i) {
      value = encode_as(words[i], *value);
      if (!value) throw std::invalid_argument(words[i]);
    }
    filled.append(piece.substr(0, begin)).append(*value);
  }
  return filled.append(text);
}

Json fill_json(const Json& json, const PlaceholderValues& values) {
  if (json.is_string()) return fill_text(json.get<std::string>(), values, false);
  if (!json.is_structured()) return json;
  Json filled(json.type());
  for (const auto& item : json.items()) {
    if (json.is_array())
      filled.push_back(fill_json(item.value(), values));
    else
      filled[fill_text(item.key(), values, false)] = fill_json(item.value(), values);
  }
  return filled;
}

bool decode_in_place(const std::string& decoding, Json& json) {
  if (json.is_null()) return true;
  if (json.is_array()) {
    return std::all_of(json.begin(), json.end(),
                       [&](Json& item) { return decode_in_place(decoding, item); });
  }
  if (decoding == "lines") {
    std::vector<std::string> lines = split_at_any(bare_text(json), "\r\n");
    std::erase(lines, "");
    json = lines;
    return true;
  }
  const auto bytes = decode_from(decoding, bare_text(json));
  if (bytes) json = *bytes;
  return bytes.has_value();
}

bool matches_any(const ReplyConditions& conditions, const HttpReply& reply) {
  const auto has_field = [&](const std::pair<ReplyPlace, Json>& field) {
    const auto found = field.first.find_in(reply);
    if (!found || found->is_null()) return field.second.is_null() && Json::accept(reply.body);
    return field.second == "*" || field.second == *found;
  };
  return std::ranges::any_of(conditions, [&](const ReplyCondition& one) {
    return (one.statuses.empty() || std::ranges::count(one.statuses, reply.status) > 0) &&
           reply.body.find(one.body) != std::string::npos &&
           std::ranges::all_of(one.json, has_field);
  });
}

ReplyPlace read_reply_place(const std::string& text, const Value& where) {
  const std::vector<std::string> words = split_at_any(text, "|");
  ReplyPlace place{.text = text, .decodings = {words.begin() + 1, words.end()}};
  for (const std::string& decoding : place.decodings) {
    if (decoding != "lines" && !decode_from(decoding, ""))
      where.fail("unknown decoding " + in_quotes(decoding) + "; write base64, hex or lines");
  }
  const std::string& source = words.front();
  if (source.starts_with('$')) {
    place.path = JsonPath::parse(source);
    if (!place.path)
      where.fail("the path " + in_quotes(source) +
                 " is malformed or not supported; use names, indexes, slices and *, as in "
                 "$.items[1:].value");
  } else if (source.starts_with("header:") && !source.ends_with(':')) {
    place.header = in_lower_case(source.substr(source.find(':') + 1));
  } else if (source != "body") {
    where.fail(in_quotes(source) +
               " is no place in a reply; write body, header:NAME or a path such as $.kvs[0].value");
  }
  return place;
}

std::vector<Value> one_or_list(const Value& value) {
  return value.json().is_array() ? value.items() : std::vector{value};
}

std::vector<int> read_statuses(const Value& value) {
  std::vector<int> statuses;
  for (const Value& item : one_or_list(value))
    statuses.push_back(static_cast<int>(item.integer(200, 999)));
  if (statuses.empty()) value.fail("the list is empty; name a status");
  return statuses;
}

// `usual` are the statuses of a condition that names none.
ReplyConditions read_conditions(const std::optional<Value>& value, const std::vector<int>& usual) {
  ReplyConditions conditions;
  if (!value) return conditions;
  for (const Value& item : one_or_list(*value)) {
    if (!item.json().is_object()) {
      conditions.push_back({read_statuses(item)});
      continue;
    }
    if (item.json().empty()) item.fail("the condition is empty; add 'status', 'body' or 'json'");
    Reader condition = item.object();
    const auto status =
        key::take(condition, "status", "status or list", "The HTTP statuses that match.");
    conditions.push_back({status ? read_statuses(*status) : usual});
    key::read(condition, "body", key::string, conditions.back().body,
              {"A text that the reply's body must contain.", "any body"});
    const Reader fields =
        key::object(condition, "json", "The values that places in the reply must have.");
    for (const auto& [path, wanted] : fields.value().members())
      conditions.back().json.emplace_back(read_reply_place(path, wanted), wanted.json());
    condition.finish();
  }
  return conditions;
}

void read_request_headers(Reader& reader, std::map<std::string, std::string>& headers) {
  const Reader written = key::object(reader, "headers", "Further headers of the request.");
  for (const auto& [name, value] : written.value().members()) {
    if ((name + value.string()).find_first_of("\r\n") != std::string::npos)
      value.fail("a header cannot have a line end; remove it");
    std::erase_if(headers, [lower = in_lower_case(name)](const auto& header) {
      return in_lower_case(header.first) == lower;
    });
    headers[name] = value.string();
  }
}

void read_meanings(Reader& reader, const std::string& verb, HttpTemplate& request) {
  const std::vector<int> successes{200, 201, 204}, redirections{307, 308};
  const auto take = [&](const char* name, const char* description,
                        const std::vector<int>* usual = nullptr) {
    if (usual != nullptr) key::declare_default(reader, name, "replies", *usual, description);
    return key::take(reader, name, "replies", description);
  };
  request.ok = read_conditions(
      take("ok", "The replies that mean success, or for `cas` a swap.", &successes), successes);
  if (request.ok.empty()) request.ok.push_back({successes});
  request.fail = read_conditions(
      take("fail", "The replies that promise that the operation had no effect."), {});
  request.unknown = read_conditions(take("unknown", "Exceptions to the other conditions."), {});
  request.redirect = read_conditions(take("redirect",
                                          "The replies after which the request is sent to the node "
                                          "in `Location`, up to five times.",
                                          &redirections),
                                     {});
  if (!reader.has("redirect")) request.redirect.push_back({redirections});
  if (verb == "cas" || verb == "cas_absent") {
    request.not_swapped = read_conditions(
        key::need(
            reader, "not_swapped", "replies",
            {"The replies that mean that the comparison did not match.", "required for `cas`"}),
        successes);
  }
  if (verb != "get") return;
  request.absent = read_conditions(
      take("absent", "For `get`: the replies that mean that the key is absent, such as `404`."),
      successes);
  const auto value = key::take(reader, "value", key::string,
                               {"For `get`: where the value is in the reply.", "the whole body"});
  request.value = value ? read_reply_place(value->string(), *value) : ReplyPlace();
  if (const auto version = key::take(reader, "version", key::string,
                                     "For `get`: where the value's version is in the reply."))
    request.version = read_reply_place(version->string(), *version);
}

void check_placeholders(const Reader& reader, const std::string& verb,
                        const HttpTemplate& request) {
  PlaceholderValues all;
  for (const char* name : {"key", "value", "expected", "version", "id", "client", "node"})
    all[name] = "";
  try {
    (void)request.request("", request.target(all), all);
  } catch (const std::invalid_argument& unknown) {
    reader.fail("unknown encoding " + in_quotes(unknown.what()) +
                "; write url, json, base64 or hex");
  }
  const bool writes =
      verb == "put" || verb == "add" || verb == "append" || verb == "cas" || verb == "cas_absent";
  if (writes && !request.mentions("value"))
    reader.fail("the request does not contain the value; add {value} to its path or body");
  if (verb == "cas" && !request.mentions("expected") && !request.mentions("version"))
    reader.fail("the request compares nothing; add {expected} or {version}");
}

HttpTemplate read_http_template(Reader reader, const std::string& verb,
                                const std::map<std::string, std::string>& common_headers) {
  HttpTemplate request;
  const bool is_put = verb == "put" || verb == "cas" || verb == "cas_absent";
  const char* const usual = verb == "get" ? "GET" : verb == "delete" ? "DELETE" : "POST";
  key::has_free_name(reader, "OPERATION");
  request.method = is_put ? "PUT" : usual;
  key::read(
      reader, "method", key::string, request.method,
      {"The request's method.",
       "`GET` for `get`, `DELETE` for `delete`, `PUT` for `put` and `cas`, otherwise `POST`"});
  if (request.method.empty() ||
      request.method.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != std::string::npos)
    reader.fail("method", "expected a method in capitals, such as POST");
  request.path = key::get(reader, "path", key::string,
                          "The path and the query. Placeholders in it are percent-encoded.");
  if (!request.path.starts_with('/') || request.path.find_first_of(" \r\n") != std::string::npos)
    reader.fail("path", "a path begins with / and has no spaces, as in /kv/{key}");
  request.headers = common_headers;
  read_request_headers(reader, request.headers);
  if (const auto body =
          key::take(reader, "body", "any value",
                    {"A string, or an object or list that is sent as JSON.", "empty"}))
    request.body = body->json();
  read_meanings(reader, verb, request);
  reader.finish();
  check_placeholders(reader, verb, request);
  return request;
}

}  // namespace

std::optional<Json> ReplyPlace::find_in(const HttpReply& reply) const {
  std::optional<Json> found;
  if (path) {
    const Json whole = Json::parse(reply.body, nullptr, false);
    if (!whole.is_discarded()) found = path->find_in(whole);
  } else if (header.empty()) {
    found.emplace(reply.body);
  } else if (reply.headers.contains(header)) {
    found.emplace(reply.headers.at(header));
  }
  for (const std::string& decoding : decodings) {
    if (found && !decode_in_place(decoding, *found)) found.reset();
  }
  return found;
}

bool HttpTemplate::mentions(const std::string& placeholder) const {
  std::string all = path + body.dump();
  for (const auto& [name, text] : headers) all += text;
  return all.find("{" + placeholder + "}") != std::string::npos ||
         all.find("{" + placeholder + "|") != std::string::npos;
}

std::string HttpTemplate::target(const PlaceholderValues& values) const {
  return fill_text(path, values, true);
}

std::string HttpTemplate::request(const std::string& host, const std::string& target,
                                  const PlaceholderValues& values) const {
  const std::string content = bare_text(fill_json(body, values));
  std::map<std::string, std::string> usual{{"Host", host}};
  if (!body.is_string()) usual["Content-Type"] = "application/json";
  if (method != "GET" || !content.empty()) usual["Content-Length"] = std::to_string(content.size());
  std::string own;
  for (const auto& header : headers) {
    std::erase_if(usual, [&](const auto& one) {
      return in_lower_case(one.first) == in_lower_case(header.first);
    });
    own += fmt::format("{}: {}\r\n", header.first, fill_text(header.second, values, false));
  }
  std::string head = fmt::format("{} {} HTTP/1.1\r\n", method, target);
  for (const auto& [name, text] : usual) head += fmt::format("{}: {}\r\n", name, text);
  return head + own + "\r\n" + content;
}

bool HttpTemplate::redirects(const HttpReply& reply) const {
  return !matches_any(unknown, reply) && matches_any(redirect, reply);
}

ClientResult HttpTemplate::interpret(const HttpReply& reply) const {
  const auto described = [&] {
    return fmt::format("status {} with {}", reply.status, in_quotes(reply.body));
  };
  if (matches_any(unknown, reply)) return ClientResult::unknown(described());
  if (matches_any(fail, reply)) return ClientResult::failed(described());
  if (matches_any(absent, reply) || matches_any(not_swapped, reply)) return {};
  const auto maybe_absent = [&](const std::string& reason) {
    if (!value || !absent.empty()) return ClientResult::unknown(reason);
    ClientResult result = ClientResult::unknown(reason + " (the template has no 'absent')");
    result.unexplained_status = static_cast<unsigned>(reply.status);
    return result;
  };
  if (!matches_any(ok, reply))
    return reply.status == 404 ? maybe_absent(described()) : ClientResult::unknown(described());
  if (!value) return {.swapped = true};
  auto found = value->find_in(reply);
  if (!found) return maybe_absent(described() + ", which lacks " + value->text);
  ClientResult result;
  result.value = *std::move(found);
  return result;
}

HttpTemplates read_http_templates(Reader http, const std::vector<std::string>& own_operations) {
  std::map<std::string, std::string> headers;
  read_request_headers(http, headers);
  HttpTemplates templates;
  for (const char* verb : {"put", "get", "cas", "cas_absent", "delete", "append", "add", "setup"}) {
    if (const auto one = http.take(verb))
      templates.emplace(verb, read_http_template(one->object(), verb, headers));
  }
  for (const std::string& verb : own_operations)
    templates.emplace(verb, read_http_template(http.need(verb).object(), verb, headers));
  http.finish();
  if (templates.empty()) http.fail("there is no template; add one for 'put' and one for 'get'");
  const bool has_versions = templates.contains("get") && templates.at("get").version;
  for (const auto& [verb, request] : templates) {
    if (request.mentions("version") && !(has_versions && verb.starts_with("cas")))
      http.fail(verb, "{version} is known only in 'cas', and only if 'get' has the key 'version'");
  }
  return templates;
}

}  // namespace lockstep::sim::programs
