#include "sim/program/results/stamps.hpp"

#include <fmt/chrono.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <system_error>

#include "sim/program/results/results.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

constexpr const char* pattern = "00000000T000000Z";  // 0: a digit
constexpr const char* partial_ending = ".partial";

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_plain(char c) { return is_digit(c) || (c >= 'a' && c <= 'z'); }

// The highest number that somebody has of that second, finished or not.
std::uint64_t highest_of(const fs::path& place, const std::string& second) {
  std::uint64_t highest = 0;
  std::error_code ignored;  // what cannot be listed shows when the folder is made
  for (fs::directory_iterator it(place, ignored), end; !ignored && it != end;
       it.increment(ignored)) {
    std::string name = it->path().filename().string();
    if (name.ends_with(partial_ending))
      name.resize(name.size() - std::string(partial_ending).size());
    const auto begun = begun_from(name);
    if (begun && begun->second == second) highest = std::max(highest, begun->number);
  }
  return highest;
}

}  // namespace

std::string second_of(StampTime when) {
  return fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(when)));
}

StampTime changed_at(const fs::path& file) {
  std::error_code error;
  const auto when = fs::last_write_time(file, error);
  if (error) return {};
  return std::chrono::time_point_cast<StampTime::duration>(std::chrono::file_clock::to_sys(when));
}

std::optional<Begun> begun_from(const std::string& name) {
  const std::string shape = pattern;
  if (name.size() <= shape.size() + 1 || name[shape.size()] != '-') return std::nullopt;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    if (shape[i] == '0' ? !is_digit(name[i]) : name[i] != shape[i]) return std::nullopt;
  }
  const auto what = name.begin() + static_cast<std::ptrdiff_t>(shape.size()) + 1;
  const auto dash = std::find_if_not(what, name.end(), is_plain);
  Begun begun{name.substr(0, shape.size()), 1};
  if (dash == name.end()) return begun;
  const char* const end = name.data() + name.size();
  const char* const number = name.data() + (dash - name.begin()) + 1;
  const auto read = std::from_chars(number, end, begun.number);
  if (what == dash || *dash != '-' || read.ec != std::errc() || read.ptr != end)
    return std::nullopt;
  return begun;
}

fs::path partial_of(const fs::path& claimed) { return claimed.string() + partial_ending; }

fs::path claim_stamp(const fs::path& place, const std::string& what, StampTime when) {
  const std::string second = second_of(when);
  constexpr int most_tries = 1000;
  for (int tries = 0;; ++tries) {
    const std::uint64_t number = highest_of(place, second) + 1;
    const fs::path claimed = place / (number == 1 ? fmt::format("{}-{}", second, what)
                                                  : fmt::format("{}-{}-{}", second, what, number));
    std::error_code error;
    if (fs::create_directory(partial_of(claimed), error)) {
      // Somebody may have given this name to a folder since it was looked for.
      if (!fs::exists(claimed)) return claimed;
      fs::remove(partial_of(claimed), error);
    }
    if (error || tries > most_tries)
      throw OutputError(fmt::format("{}: cannot make this folder: {}; choose another with --out",
                                    partial_of(claimed).string(), error.message()));
  }
}

void settle(const fs::path& claimed) {
  std::error_code error;
  fs::rename(partial_of(claimed), claimed, error);
  if (error)
    throw OutputError(fmt::format("{}: cannot be renamed to {}: {}", partial_of(claimed).string(),
                                  claimed.string(), error.message()));
}

void point_latest(const fs::path& folder) {
  const fs::path latest = folder.parent_path() / "latest";
  if (fs::is_directory(fs::symlink_status(latest))) {
    const fs::path stamped = claim_stamp(folder.parent_path(), "copied", changed_at(latest));
    std::error_code ignored;  // then it cannot be relinked, which says why
    fs::rename(latest, partial_of(stamped), ignored);
    settle(stamped);
  }
  relink(latest, folder.filename());
}

void relink(const fs::path& link, const fs::path& target) {
  const fs::path next =
      link.parent_path() / fmt::format(".{}-{}", link.filename().string(), getpid());
  std::error_code error, ignored;
  fs::remove(next, ignored);  // left by a process of this number that was killed
  fs::create_symlink(target, next, error);
  if (!error) fs::rename(next, link, error);
  if (!error) return;
  fs::remove(next, ignored);
  throw OutputError(fmt::format(
      "{}: cannot be linked to {}: {}; the results are complete and available under their own name",
      link.string(), target.string(), error.message()));
}

}  // namespace lockstep::sim
