// What an operator chooses about the agenda (docs/explanation/agenda.md), beside where it listens.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::node {

struct AgendaConfig {
  bool sign_up = false;
  std::uint32_t quota_events = 50'000;
  std::string domain = "agenda.invalid";
  std::string zones = "/usr/share/zoneinfo";
  std::uint32_t hash_cost = 16;
  std::uint32_t quota_bytes = 64 * 1024 * 1024;
};

}  // namespace lockstep::node
