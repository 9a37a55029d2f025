#include "sim/protocols/sides.hpp"

#include <string>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace {

std::string part(const std::string& text, const char* side) {
  const Json whole = Json::parse(text);
  const auto found = whole.find(side);
  return found == whole.end() ? "{}" : found->dump();
}

}  // namespace

Scenario side_of(const Scenario& scenario, const char* side) {
  Scenario alone = scenario;
  alone.config = part(scenario.config, side);
  alone.setup = part(scenario.setup, side);
  return alone;
}

}  // namespace lockstep::sim
