#include "node/services/agenda/zones.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Big-endian, with a sign. REQUIRES: it is there.
std::int64_t signed_at(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint64_t number = bytes[at] & 0x80 ? ~std::uint64_t{0} : 0;
  for (const char byte : bytes.substr(at, size))
    number = number << 8 | static_cast<unsigned char>(byte);
  return static_cast<std::int64_t>(number);
}

constexpr std::size_t tzif_header = 44;

struct Counts {
  std::size_t leaps, shifts, kinds, size;  // of the header and its block
};
std::optional<Counts> counts_in(std::string_view bytes, std::size_t time_size) {
  if (bytes.size() < tzif_header || !bytes.starts_with("TZif")) return std::nullopt;
  const auto count = [&](std::size_t place) -> std::size_t {
    return static_cast<std::uint32_t>(signed_at(bytes, 20 + 4 * place, 4));
  };
  const std::size_t size = tzif_header + count(0) + count(1) + count(2) * (time_size + 4) +
                           count(3) * (time_size + 1) + count(4) * 6 + count(5);
  if (size > bytes.size() || count(4) == 0) return std::nullopt;
  return Counts{count(2), count(3), count(4), size};
}

// "-3:30"
Seconds posix_time(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  Seconds sum = 0, unit = 3600;
  for (const std::string_view part : split(text.substr(is_negative ? 1 : 0), ':'))
    sum += number_in<std::int32_t>(part).value_or(0) * std::exchange(unit, unit / 60);
  return is_negative ? -sum : sum;
}

// Takes "CET-1" or "<+03>-3" from the front. POSIX counts to the west.
std::optional<Seconds> take_offset(std::string_view& text) {
  const std::size_t name =
      text.starts_with('<') ? text.find('>') + 1 : text.find_first_of("+-0123456789");
  text.remove_prefix(std::min(name, text.size()));
  const std::string_view time = text.substr(0, text.find_first_not_of("+-:0123456789"));
  text.remove_prefix(time.size());
  return time.empty() ? std::nullopt : std::optional(-posix_time(time));
}

// "CET-1CEST,M3.5.0,M10.5.0/3". Days that are counted from the year's start stand only for summer
// time all year, which is no shift.
std::vector<YearlyShift> yearly_in(std::string_view footer) {
  std::vector<std::string_view> parts = split(footer, ',');
  if (parts.size() != 3) return {};
  const Seconds winter = take_offset(parts[0]).value_or(0);
  const Seconds summer = take_offset(parts[0]).value_or(winter + 3600);
  std::vector<YearlyShift> yearly;
  for (const std::string_view part : {parts[1], parts[2]}) {
    const std::size_t slash = part.find('/');
    if (!part.starts_with('M')) return {};
    const auto date = split(part.substr(1, slash - 1), '.');
    if (date.size() != 3) return {};
    const auto at = [&](std::size_t place) {
      return number_in<std::uint32_t>(date[place]).value_or(0);
    };
    yearly.push_back({at(0), at(1), (at(2) + 6) % 7,
                      slash == std::string_view::npos ? 7200 : posix_time(part.substr(slash + 1)),
                      yearly.empty() ? summer : winter});
  }
  return yearly;
}

}  // namespace

std::optional<Zone> zone_in(std::string_view tzif) {
  const auto old = counts_in(tzif, 4);
  tzif.remove_prefix(old ? old->size : 0);
  const auto counts = counts_in(tzif, 8);
  if (!old || !counts || counts->leaps != 0) return std::nullopt;
  const std::size_t kinds_at = tzif_header + 9 * counts->shifts;
  Zone zone;
  zone.offset = signed_at(tzif, kinds_at, 4);
  for (std::size_t place = 0; place < counts->shifts; ++place) {
    const std::size_t kind =
        static_cast<unsigned char>(tzif[tzif_header + 8 * counts->shifts + place]);
    if (kind >= counts->kinds) return std::nullopt;
    const Shift shift{signed_at(tzif, tzif_header + 8 * place, 8),
                      signed_at(tzif, kinds_at + 6 * kind, 4)};
    if (shift.at < first_day * one_day) zone.offset = shift.offset;
    if (is_in_calendar(shift.at)) zone.shifts.push_back(shift);
  }
  const auto lines = split(tzif.substr(counts->size), '\n');
  if (lines.size() > 1) zone.yearly = yearly_in(lines[1]);
  if (!is_sound(zone)) return std::nullopt;
  return since(std::move(zone), first_day * one_day);
}

Zones::Zones(std::string folder) : folder_(std::move(folder)) { read_again(); }

void Zones::read_again() {
  const std::lock_guard lock(mutex_);
  known_ = {{"UTC", std::make_shared<const Zone>()}};
  edition_.clear();
  names_.clear();
  // Lines such as "# version 2026b", "Z Asia/Kolkata …" and "L Asia/Kolkata Asia/Calcutta".
  std::ifstream index(folder_ + "/tzdata.zi");
  for (std::string line; std::getline(index, line);) {
    const auto words = split(line, ' ');
    if (words.size() < 3) continue;
    if (words[0] == "#" && words[1] == "version") edition_ = words[2];
    if (words[0] != "Z" && words[0] != "L") continue;
    const std::string label(words[words[0] == "Z" ? 1 : 2]);
    names_[lower(label)] = {label, std::string(words[1])};
  }
}

std::shared_ptr<const Zone> Zones::find(const std::string& label) {
  const bool is_plain =
      label.size() <= 64 && label.find("//") == std::string::npos && !label.starts_with('/') &&
      lower(label).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_+-/") ==
          std::string::npos;
  if (!is_plain) return nullptr;
  const std::lock_guard lock(mutex_);
  const auto listed = names_.find(lower(label));
  const Name name = listed != names_.end() ? listed->second : Name{label, label};
  if (const auto known = known_.find(name.label); known != known_.end()) return known->second;
  for (const std::string& path : {folder_ + "/" + name.label, folder_ + "/" + name.file}) {
    std::error_code absent;
    if (!std::filesystem::is_regular_file(path, absent)) continue;
    std::ifstream file(path, std::ios::binary);
    std::optional<Zone> zone = zone_in(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!zone) continue;
    zone->label = name.label;
    zone->edition = edition_;
    return known_[name.label] = std::make_shared<const Zone>(*std::move(zone));
  }
  return nullptr;
}

Zone Zones::need(const std::string& label) {
  if (const auto zone = find(label)) return *zone;
  throw malformed("there is no time zone " + cited(label) +
                      "; name one as Europe/Madrid, which the server has from its package tzdata",
                  "bad_zone", label.substr(0, 80));
}

}  // namespace lockstep::agenda
