// Zones: this machine's table of time zones (RFC 8536), as the data that goes into the log. The C
// library and the libraries beside it tell offsets, and not the yearly rules behind them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/agenda/zone.hpp"

namespace lockstep::agenda {

// Without label and edition. Nothing: it is no such file, or counts leap seconds.
[[nodiscard]] std::optional<Zone> zone_in(std::string_view tzif);

class Zones {
 public:
  explicit Zones(std::string folder);

  // Null where there is none. Valid until the next read_again().
  [[nodiscard]] const Zone* find(const std::string& label);
  [[nodiscard]] const Zone& need(const std::string& label);  // throws Trouble
  void read_again();

 private:
  std::string folder_, edition_;
  std::map<std::string, Zone> known_;
};

}  // namespace lockstep::agenda
