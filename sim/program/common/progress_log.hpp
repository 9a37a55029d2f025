// ProgressLog: how far long work is, in a file, a line a minute, for whoever has no terminal to
// look at. Work that takes less than a minute leaves no file; what a file holds already stays.
// A file that cannot be written is said once on stderr, and the work goes on.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>

namespace lockstep::sim {

inline constexpr const char* progress_log_name = "progress.log";

class ProgressLog {
 public:
  using Time = std::chrono::system_clock::time_point;

  ProgressLog() = default;  // writes nothing
  // `work` stands in every line: "sweep".
  ProgressLog(std::filesystem::path file, std::string work,
              std::function<Time()> clock = std::chrono::system_clock::now);

  // As often as one likes: `state` is asked only when a line is due.
  void note(const std::function<std::string()>& state);
  // The last line, where there was a first one.
  void end(const std::string& state);

 private:
  void append(Time now, const std::string& text);

  std::filesystem::path file_;  // empty: nothing is written
  std::string work_;
  std::function<Time()> clock_;
  Time last_;
  bool begun_ = false;
};

}  // namespace lockstep::sim
