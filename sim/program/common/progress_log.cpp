#include "sim/program/common/progress_log.hpp"

#include <fmt/core.h>

#include <fstream>
#include <utility>

#include "sim/program/common/utc_text.hpp"

namespace lockstep::sim {

ProgressLog::ProgressLog(std::filesystem::path file, std::string work, std::function<Time()> clock)
    : file_(std::move(file)), work_(std::move(work)), clock_(std::move(clock)), last_(clock_()) {}

void ProgressLog::note(const std::function<std::string()>& state) {
  if (file_.empty()) return;
  const Time now = clock_();
  // Rounded down, so that lines do not drift, and a clock that was set back does not silence them.
  const auto minutes = std::chrono::floor<std::chrono::minutes>(now - last_);
  last_ += minutes;
  if (minutes.count() > 0) append(now, state());
}

void ProgressLog::end(const std::string& state) {
  if (begun_ && !file_.empty()) append(clock_(), "ended with " + state);
}

void ProgressLog::append(Time now, const std::string& text) {
  begun_ = true;
  std::ofstream file(file_, std::ios::app);
  file << fmt::format("{} {}: {}\n", utc_text(now), work_, text);
  file.close();
  if (file) return;
  fmt::print(stderr, "{}: cannot be written; continuing without this log\n", file_.string());
  file_.clear();
}

}  // namespace lockstep::sim
