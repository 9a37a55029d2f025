// Keys and values of a server's JSON, for a line on a terminal.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "core/text/one_line.hpp"

namespace lockstep::ctl {

// The field of that name with control characters as \xNN or, where the bytes are no UTF-8,
// "base64:…". Throws nlohmann's exceptions where there is neither.
[[nodiscard]] inline std::string shown_bytes(const nlohmann::ordered_json& object,
                                             const std::string& name) {
  if (object.contains(name)) return text::one_line(object.at(name).get<std::string>());
  return "base64:" + text::one_line(object.at(name + "_base64").get<std::string>());
}

}  // namespace lockstep::ctl
