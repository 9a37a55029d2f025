// iCalendar's syntax (RFC 5545, 3.1): lines with parameters, in components.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::agenda {

struct Line {
  std::string whole;  // unfolded
  std::string name;   // in capitals, as those of parameters
  std::vector<std::pair<std::string, std::string>> parameters = {};
  std::string value = {};  // still escaped

  [[nodiscard]] std::string parameter(std::string_view wanted) const;  // empty: it has none
  // The parameters as they were written, each with its semicolon, except for the named ones.
  [[nodiscard]] std::string parameters_but(std::initializer_list<std::string_view> omitted) const;
};

struct Component {
  std::string name;
  std::size_t begins = 0;  // on that line of the file
  std::vector<Line> lines = {};
  std::vector<Component> inner = {};
  std::string flaw = {};           // the first unreadable line in it, at any depth
  std::string calendar_zone = {};  // the X-WR-TIMEZONE of its VCALENDAR

  [[nodiscard]] bool is_stray_line() const { return name.empty() && !flaw.empty(); }
  [[nodiscard]] const Line* find(std::string_view wanted) const;
  // As lines that end with \n.
  [[nodiscard]] std::string text() const;
};

// What is in the VCALENDARs of a file, in UTF-8 or UTF-16 and with any line ends. Throws ApiError.
// A misplaced line outside the events is returned as a component with a flaw and no name.
[[nodiscard]] std::vector<Component> components_in(std::string_view file);

// A backslash that begins no escape sequence stands for itself.
[[nodiscard]] std::string unescaped(std::string_view value);
[[nodiscard]] std::string escaped(std::string_view text);
// The parts as one line: folded at 75 bytes and never within a character, and ended with CRLF.
void add_line(std::string& out, std::string_view first, std::string_view rest = {});

}  // namespace lockstep::agenda
