#include "sim/hosted/child/short_durations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "sim/base/file_extension.hpp"

namespace lockstep::child {
namespace {

constexpr sim::RemarkKind short_timer_delay{"short_timer_delay"};

// 1 ns is a usual way to write "at once", and a fast network may need timers of a few microseconds.
bool is_suspiciously_short(double nanoseconds) {
  return nanoseconds > 0 && nanoseconds != 1 && nanoseconds <= 1000;
}

std::string short_duration_warning(std::string_view program, std::string_view subject) {
  return fmt::format("{} is at most a microsecond, because durations count nanoseconds; {}",
                     subject,
                     sim::has_extension(program, ".py")
                         ? "write it with ms() or seconds()"
                         : "multiply it by its unit, such as time.Millisecond in Go");
}

}  // namespace

std::vector<std::string> short_durations_in(const hosted::Description& description) {
  std::vector<std::string> warnings;
  const auto examine_defaults = [&](const std::vector<hosted::Field>& fields) {
    for (const hosted::Field& field : fields) {
      if (field.kind != hosted::Field::Kind::duration ||
          !is_suspiciously_short(std::strtod(field.otherwise.c_str(), nullptr)))
        continue;
      warnings.push_back(
          short_duration_warning(description.name, "the default of '" + field.name + "'"));
    }
  };
  examine_defaults(description.settings);
  for (const hosted::PayloadType& request : description.requests) examine_defaults(request.fields);
  return warnings;
}

void TimerDelays::add(std::string_view label, Duration delay) {
  const std::string_view name = label.substr(0, label.find_first_of("({"));
  const auto known = longest_.find(name);
  if (known == longest_.end()) {
    longest_.emplace(name, delay);
  } else {
    known->second = std::max(known->second, delay);
  }
}

void TimerDelays::add_remarks(std::string_view program, const std::set<std::string>& warnings,
                              sim::Remarks& remarks) const {
  for (const auto& [name, delay] : longest_) {
    const std::string timer = "the timer '" + name + "'";
    const auto names_it = [&](const std::string& text) { return text.find(timer) != text.npos; };
    if (!is_suspiciously_short(static_cast<double>(delay.ns())) ||
        std::ranges::any_of(warnings, names_it))
      continue;
    remarks.add(short_timer_delay, short_duration_warning(program, "every delay of " + timer),
                name);
  }
}

}  // namespace lockstep::child
