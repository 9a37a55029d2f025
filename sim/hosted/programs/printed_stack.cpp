#include "sim/hosted/programs/printed_stack.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace lockstep::sim::programs {
namespace {

using supervisor::Frame;
using TraceLines = std::vector<std::string>;

bool mentions(std::string_view line, std::string_view part) {
  return line.find(part) != std::string_view::npos;
}

// Empty if the line lacks `begin`. The rest of the line if it lacks `end`.
std::string text_between(const std::string& line, std::string_view begin, std::string_view end) {
  const std::size_t found = line.find(begin);
  if (found == std::string::npos) return {};
  const std::size_t start = found + begin.size();
  return line.substr(start, line.find(end, start) - start);
}

Frame printed_frame(std::string function, const std::string& place, bool is_of_runtime = false) {
  return {.function = std::move(function),
          .source = place.substr(place.rfind('/') + 1),
          .is_of_runtime = is_of_runtime};
}

// main.apply(0x0)
// <tab>/src/main.go:12 +0x1d
std::vector<Frame> go_frames(const TraceLines& lines) {
  std::vector<Frame> frames;
  int goroutines = 0;
  for (std::size_t i = 0; i + 1 < lines.size() && goroutines < 2; ++i) {
    const std::string& line = lines[i];
    if (line.starts_with("goroutine ") || line.starts_with("created by ")) ++goroutines;
    if (goroutines != 1 || !line.ends_with(')') || !lines[i + 1].starts_with('\t')) continue;
    const std::string function = line.substr(0, line.rfind('('));
    frames.push_back(printed_frame(function, text_between(lines[i + 1], "\t", " +0x"),
                                   function == "panic" || function.starts_with("runtime.")));
  }
  return frames;
}

// The outermost frame comes first, and the exception last.
PrintedStack python_stack(const TraceLines& lines) {
  PrintedStack stack;
  for (const std::string& line : lines) {
    if (line.starts_with("  File \"") && mentions(line, "\", line ")) {
      const std::string file = text_between(line, "\"", "\", line ");
      stack.frames.insert(
          stack.frames.begin(),
          printed_frame(text_between(line, ", in ", "\n"),
                        file + ":" + text_between(line, "\", line ", ","),
                        mentions(file, "/lib/python") && !mentions(file, "-packages/")));
    } else if (!stack.frames.empty() && !line.starts_with(' ')) {
      stack.kind = line.substr(0, line.find(':'));
      break;
    }
  }
  return stack;
}

// "at a.B.c(B.java:3)", "at f (/node/a.js:1:2)", "at /node/a.js:1:2" or "#0 0x55 in f /src/a.c:3".
// Only the first block counts. The others are causes, or the origins of memory.
std::vector<Frame> indented_frames(const TraceLines& lines) {
  std::vector<Frame> frames;
  for (const std::string& whole : lines) {
    const std::size_t indent = std::min(whole.find_first_not_of(" \t"), whole.size());
    const std::string line = whole.substr(indent);
    if (indent > 0 && line.starts_with("at ")) {
      const std::size_t open = line.rfind('(');
      const bool has_name = open != std::string::npos && open > 3;
      std::string function = has_name ? line.substr(3, open - 3) : "";
      if (function.ends_with(' ')) function.pop_back();
      const std::string place =
          has_name ? text_between(line.substr(open), "(", ")") : line.substr(3);
      frames.push_back(printed_frame(function, place,
                                     place.starts_with("node:") || function.starts_with("java.")));
    } else if (indent > 0 && line.starts_with('#') && mentions(line, " 0x")) {
      const std::size_t last = line.rfind(' ');
      // Without debug information, the place is "(/node/a+0x12)".
      const std::string place =
          text_between(line.substr(last), line.ends_with(')') ? "(" : " ", ")");
      frames.push_back(printed_frame(text_between(line.substr(0, last), " in ", "\n"), place,
                                     mentions(line, "sanitizer")));
    } else if (!frames.empty()) {
      break;
    }
  }
  return frames;
}

}  // namespace

PrintedStack read_printed_stack(const std::vector<std::string>& lines) {
  if (lines.empty()) return {};
  const std::string& first = lines.front();
  if (first.starts_with("panic: ") || first.starts_with("fatal error: "))
    return {first.substr(0, first.find(':')), go_frames(lines)};
  if (first.starts_with("Traceback ")) return python_stack(lines);
  // By default, Rust prints only the place, at the end of the line.
  if (first.starts_with("thread '") && mentions(first, ".rs:")) {
    std::string place = first.substr(first.rfind(' ') + 1);
    if (place.ends_with(':')) place.pop_back();
    return {"panic", {printed_frame("", place)}};
  }
  return {"error", indented_frames(lines)};
}

}  // namespace lockstep::sim::programs
