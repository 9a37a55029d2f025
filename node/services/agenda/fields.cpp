#include "node/services/agenda/fields.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "node/api/requests.hpp"
#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

ApiError wants(const char* name, const char* kind) {
  return malformed(fmt::format("the field '{}' wants {}", name, kind));
}

}  // namespace

Fields::Fields(Json object, Known known) : object_(std::move(object)) {
  if (!object_.is_object())
    throw malformed(fmt::format("send a JSON object, with some of {}", fmt::join(known, ", ")));
  for (const auto& field : object_.items()) {
    if (std::find(known.begin(), known.end(), field.key()) == known.end())
      throw malformed(fmt::format("there is no field {}; there are {}", cited(field.key()),
                                  fmt::join(known, ", ")));
  }
}

Fields Fields::of(std::string_view body, Known known) {
  try {
    return {node::json_of_client(body), known};
  } catch (const node::BadRequest& bad) {
    throw malformed(bad.what());
  }
}

std::string Fields::text(const char* name) const {
  if (!has(name) || !object_.at(name).is_string()) throw wants(name, "a text");
  return object_.at(name).get<std::string>();
}

std::string Fields::text(const char* name, const std::string& usual) const {
  return !has(name) ? usual : object_.at(name).is_null() ? "" : text(name);
}

bool Fields::flag(const char* name, bool usual) const {
  if (has(name) && !object_.at(name).is_boolean()) throw wants(name, "true or false");
  return has(name) ? object_.at(name).get<bool>() : usual;
}

std::optional<std::uint64_t> Fields::number(const char* name) const {
  if (!has(name)) return std::nullopt;
  if (!object_.at(name).is_number_unsigned()) throw wants(name, "a whole number");
  return object_.at(name).get<std::uint64_t>();
}

const Json& Fields::list(const char* name) const {
  static const Json none = Json::array();
  if (has(name) && !object_.at(name).is_array()) throw wants(name, "a list");
  return has(name) ? object_.at(name) : none;
}

std::vector<std::string> Fields::texts(const char* name) const {
  std::vector<std::string> all;
  for (const Json& one : list(name)) {
    if (!one.is_string()) throw wants(name, "a list of texts");
    all.push_back(one.get<std::string>());
  }
  return all;
}

}  // namespace lockstep::agenda
