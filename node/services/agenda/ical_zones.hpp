// A Zone as iCalendar's VTIMEZONE, and back.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "core/agenda/zone.hpp"
#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/ical_lines.hpp"
#include "node/services/agenda/zones.hpp"

namespace lockstep::agenda {

// Good from that year on.
void add_zone(std::string& out, const Zone& zone, std::int64_t year);

// Resolves the TZIDs of one file, each once. Both arguments must outlive it.
class FileZones {
 public:
  FileZones(const std::vector<Component>& file, Zones& zones);

  // From this machine's database, or else from the file's VTIMEZONE. Throws ApiError.
  [[nodiscard]] const Zone& named(const std::string& label);

 private:
  [[nodiscard]] Zone resolve(const std::string& label);

  Zones& zones_;
  std::map<std::string, const Component*> defined_;
  std::map<std::string, std::variant<Zone, ApiError>> resolved_;
  std::int64_t days_left_ = 10'000'000;  // for expanding the rules of all definitions
};

}  // namespace lockstep::agenda
