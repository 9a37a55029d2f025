// The lines of a text that hold something, without blanks around, each with its number from 1.
// They end in \n, \r\n or \r.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

namespace lockstep::sim {

class Lines {
 public:
  struct Line {
    std::string_view text;
    std::size_t number = 0;
  };
  explicit Lines(std::string_view text) : text_(text) {}

  [[nodiscard]] std::optional<Line> next() {
    while (!text_.empty()) {
      const std::size_t end = std::min(text_.find_first_of("\r\n"), text_.size());
      std::string_view line = text_.substr(0, end);
      text_.remove_prefix(end);
      text_.remove_prefix(text_.starts_with("\r\n") ? 2 : text_.empty() ? 0 : 1);
      ++number_;
      const std::size_t from = line.find_first_not_of(" \t");
      if (from == std::string_view::npos) continue;
      return Line{line.substr(from, line.find_last_not_of(" \t") + 1 - from), number_};
    }
    return std::nullopt;
  }

 private:
  std::string_view text_;
  std::size_t number_ = 0;
};

}  // namespace lockstep::sim
