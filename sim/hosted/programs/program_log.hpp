// Splits a program's output into lines, and remembers those that may explain an exit.
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::sim::programs {

class ProgramLog {
 public:
  enum class Stream : std::uint8_t { output, errors };

  // Both return the lines that are complete now.
  [[nodiscard]] std::vector<std::string> add(Instant now, Stream stream, std::string_view bytes);
  [[nodiscard]] std::vector<std::string> finish(Instant now);

  // Whether a language's runtime has just printed a stack trace.
  [[nodiscard]] bool shows_stack_trace(Instant now) const;
  // The lines of that trace, or none.
  [[nodiscard]] std::vector<std::string> stack_trace(Instant now) const;
  // The line that most likely explains an exit at this time. Empty if nothing was logged.
  [[nodiscard]] std::string telling_line(Instant now) const;
  [[nodiscard]] bool has_line_since(Instant time) const {
    return !recent_.empty() && recent_.back().at >= time;
  }
  // For a message of several lines: each starts with a line break.
  [[nodiscard]] std::string last_lines() const;

 private:
  struct Line {
    Instant at;
    std::string text;
  };
  void remember(Instant now, const std::string& line);

  std::array<std::string, 2> unfinished_;
  std::deque<Line> recent_;
  std::optional<Line> trace_start_;
  std::vector<std::string> trace_;  // its first lines
};

}  // namespace lockstep::sim::programs
