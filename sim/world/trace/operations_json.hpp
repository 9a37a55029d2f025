// The operations that a violation names, as traces and summaries store them.
#pragma once

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/base/member_name.hpp"
#include "sim/check/named_operation.hpp"

namespace lockstep::sim {

// A value only helps to find its operation in a trace, which shows just short ones as they are.
[[nodiscard]] inline bool is_stored_value(const std::string& value) {
  return value.size() <= 200 &&
         std::ranges::all_of(value, [](unsigned char byte) { return byte < 128; });
}

[[nodiscard]] inline nlohmann::ordered_json operations_json(const NamedOperations& operations) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const NamedOperation& one : operations) {
    nlohmann::ordered_json named{{"id", one.id},
                                 {"client", name_of_endpoint(one.client)},
                                 {"verb", one.verb},
                                 {"invoked", one.invoked.ns()}};
    if (one.returned) named["returned"] = one.returned->ns();
    if (one.found && is_stored_value(*one.found)) named["found"] = *one.found;
    if (one.is_rejected) named["rejected"] = true;
    list.push_back(std::move(named));
  }
  return list;
}

// From the key "operations" of a violation, which may be absent. Throws nlohmann::json::exception.
[[nodiscard]] inline NamedOperations operations_in(const nlohmann::json& violation) {
  NamedOperations operations;
  if (!violation.contains("operations")) return operations;
  for (const nlohmann::json& named : violation["operations"]) {
    NamedOperation& one = operations.emplace_back();
    one.id = named.at("id").get<std::uint64_t>();
    one.client = parse_endpoint_name(named.at("client").get<std::string>()).value_or(nobody);
    one.verb = named.at("verb").get<std::string>();
    one.invoked = Instant(named.at("invoked").get<std::int64_t>());
    if (named.contains("returned")) one.returned = Instant(named["returned"].get<std::int64_t>());
    if (named.contains("found")) one.found = named["found"].get<std::string>();
    one.is_rejected = named.value("rejected", false);
  }
  return operations;
}

}  // namespace lockstep::sim
