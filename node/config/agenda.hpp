// What an operator chooses about the agenda (docs/explanation/agenda.md), beside where it listens.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::node {

struct AgendaConfig {
  bool sign_up = false;
  std::string domain = "agenda.invalid";
  std::string zones = "/usr/share/zoneinfo";
  std::uint32_t hash_cost = 16;
};

}  // namespace lockstep::node
