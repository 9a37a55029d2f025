#include "node/services/agenda/windows_zones.hpp"

#include <utility>

namespace lockstep::agenda {

std::string from_windows_name(std::string_view label) {
  static constexpr std::pair<std::string_view, std::string_view> zones[]{
      {"Hawaiian", "Pacific/Honolulu"},
      {"Alaskan", "America/Anchorage"},
      {"Pacific", "America/Los_Angeles"},
      {"US Mountain", "America/Phoenix"},
      {"Mountain", "America/Denver"},
      {"Central", "America/Chicago"},
      {"Central America", "America/Guatemala"},
      {"Canada Central", "America/Regina"},
      {"Eastern", "America/New_York"},
      {"SA Pacific", "America/Bogota"},
      {"Cuba", "America/Havana"},
      {"Atlantic", "America/Halifax"},
      {"Venezuela", "America/Caracas"},
      {"SA Western", "America/La_Paz"},
      {"Pacific SA", "America/Santiago"},
      {"Newfoundland", "America/St_Johns"},
      {"E. South America", "America/Sao_Paulo"},
      {"Argentina", "America/Argentina/Buenos_Aires"},
      {"Azores", "Atlantic/Azores"},
      {"GMT", "Europe/London"},
      {"Greenwich", "Atlantic/Reykjavik"},
      {"Morocco", "Africa/Casablanca"},
      {"W. Europe", "Europe/Berlin"},
      {"Romance", "Europe/Paris"},
      {"Central Europe", "Europe/Budapest"},
      {"Central European", "Europe/Warsaw"},
      {"W. Central Africa", "Africa/Lagos"},
      {"GTB", "Europe/Bucharest"},
      {"FLE", "Europe/Kiev"},
      {"E. Europe", "Europe/Chisinau"},
      {"Egypt", "Africa/Cairo"},
      {"South Africa", "Africa/Johannesburg"},
      {"Israel", "Asia/Jerusalem"},
      {"Turkey", "Europe/Istanbul"},
      {"Russian", "Europe/Moscow"},
      {"Arab", "Asia/Riyadh"},
      {"E. Africa", "Africa/Nairobi"},
      {"Iran", "Asia/Tehran"},
      {"Arabian", "Asia/Dubai"},
      {"Pakistan", "Asia/Karachi"},
      {"India", "Asia/Kolkata"},
      {"Nepal", "Asia/Kathmandu"},
      {"Bangladesh", "Asia/Dhaka"},
      {"SE Asia", "Asia/Bangkok"},
      {"China", "Asia/Shanghai"},
      {"Singapore", "Asia/Singapore"},
      {"Taipei", "Asia/Taipei"},
      {"W. Australia", "Australia/Perth"},
      {"Tokyo", "Asia/Tokyo"},
      {"Korea", "Asia/Seoul"},
      {"Cen. Australia", "Australia/Adelaide"},
      {"AUS Central", "Australia/Darwin"},
      {"E. Australia", "Australia/Brisbane"},
      {"AUS Eastern", "Australia/Sydney"},
      {"Tasmania", "Australia/Hobart"},
      {"New Zealand", "Pacific/Auckland"}};
  for (const auto& [region, zone] : zones) {
    if (label.starts_with(region) && label.substr(region.size()) == " Standard Time")
      return std::string(zone);
  }
  return std::string(label == "Central Standard Time (Mexico)" ? "America/Mexico_City" : label);
}

}  // namespace lockstep::agenda
