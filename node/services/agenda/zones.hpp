// Zones: this machine's table of time zones (RFC 8536), as the data that goes into the log. The C
// library and the libraries beside it tell offsets, and not the yearly rules behind them.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "core/agenda/zone.hpp"

namespace lockstep::agenda {

// Without label and edition. Nothing: it is no such file, or counts leap seconds.
[[nodiscard]] std::optional<Zone> zone_in(std::string_view tzif);

// Thread-safe.
class Zones {
 public:
  explicit Zones(std::string folder);

  // Null where there is none. Former names and names in another letter case are found too.
  [[nodiscard]] std::shared_ptr<const Zone> find(const std::string& label);
  [[nodiscard]] Zone need(const std::string& label);  // throws ApiError
  void read_again();

 private:
  struct Name {
    std::string label, file;  // they differ for a link
  };

  std::string folder_, edition_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const Zone>> known_;
  std::map<std::string, Name> names_;  // those of tzdata.zi, by their lower case
};

}  // namespace lockstep::agenda
