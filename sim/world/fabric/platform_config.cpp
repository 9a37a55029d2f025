#include "sim/world/fabric/platform_config.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <stdexcept>

#include "sim/scenario/document.hpp"
#include "sim/scenario/markup.hpp"
#include "sim/scenario/packed_text.hpp"

namespace lockstep::sim {
namespace {

std::optional<double> constant_factor(const std::string& value) {
  char* end = nullptr;
  const double factor = std::strtod(value.c_str(), &end);
  if (end == value.c_str() || *end != '\0' || !std::isfinite(factor)) return std::nullopt;
  return factor;
}

// The values of SimGrid's settings that match Lockstep's model of links.
bool differs_from_link_model(const std::string& key, const std::string& value) {
  if (key == "network/model") return value != "CM02";
  if (key == "host/model") return value != "default" && value != "compound";
  if (key == "network/crosstraffic")
    return value != "0" && value != "no" && value != "off" && value != "false";
  if (key == "network/TCP-gamma" || key == "network/weight-S") return constant_factor(value) != 0.0;
  return key == "smpi/lat-factor" || key == "smpi/bw-factor";
}

void apply_platform_setting(std::string key, const std::string& value, PlatformConfig& config) {
  const std::string ignored =
      "the platform's setting " + key + " = " + in_quotes(value) + " is ignored; ";
  std::replace(key.begin(), key.end(), '_', '-');
  const bool is_latency = key == "network/latency-factor";
  if (is_latency || key == "network/bandwidth-factor") {
    const auto factor = constant_factor(value);
    if (factor && *factor <= 1e6 && (is_latency ? *factor >= 0 : *factor > 0)) {
      (is_latency ? config.latency_factor : config.bandwidth_factor) = *factor;
    } else {
      config.warnings.push_back(ignored + "write one positive number for all sizes of messages");
    }
  } else if (differs_from_link_model(key, value)) {
    config.warnings.push_back(ignored +
                              "Lockstep has its own model of links, so remove the setting, or set "
                              "network/latency-factor and network/bandwidth-factor instead");
  }
}

}  // namespace

std::optional<std::string> platform_text(const std::string& file) {
  try {
    return unpacked_text(file);
  } catch (const std::runtime_error&) {
    return std::nullopt;
  }
}

PlatformConfig read_platform_config(const std::string& file) {
  const std::string text = platform_text(file).value_or("");
  PlatformConfig config;
  Markup markup(text);
  bool in_config = false;
  while (const auto tag = markup.next()) {
    if (tag->name != "prop") in_config = tag->name == "config" && !tag->closes;
    if (!in_config || tag->name != "prop" || tag->closes) continue;
    apply_platform_setting(without_entities(tag->attribute("id").value_or("")),
                           without_entities(tag->attribute("value").value_or("")), config);
  }
  return config;
}

}  // namespace lockstep::sim
