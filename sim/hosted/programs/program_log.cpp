#include "sim/hosted/programs/program_log.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "core/text/one_line.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t longest_log_line = 64 << 10, longest_quote = 300, remembered_lines = 60;
constexpr std::size_t longest_trace = 400, longest_trace_line = 1000;
constexpr Duration last_moments = milliseconds(100);
constexpr std::string_view python_trace = "Traceback (most recent call last)";
constexpr std::string_view end_of_node_trace = "Node.js v";

// Of Go, Rust, Java, Node, Python and the sanitizers.
bool starts_stack_trace(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ") ||
         (line.starts_with("thread '") && line.find(" panicked at ") != std::string_view::npos) ||
         line.starts_with("Exception in thread \"main\"") || line.starts_with(end_of_node_trace) ||
         line.starts_with(python_trace) || line.find("Sanitizer: ") != std::string_view::npos;
}

bool names_an_error(std::string line) {
  if (line.starts_with(' ') || line.starts_with('\t')) return false;  // a frame of a stack trace
  for (char& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const char* word : {"error", "exception", "fatal", "panic", "fail", "invalid", "unknown",
                           "cannot", "can't", "not defined", "not found", " c | "}) {
    if (line.find(word) != std::string::npos) return true;
  }
  return false;
}

}  // namespace

std::vector<std::string> ProgramLog::add(Instant now, Stream stream, std::string_view bytes) {
  std::vector<std::string> lines;
  std::string& line = unfinished_[static_cast<std::size_t>(stream)];
  while (!bytes.empty()) {
    const std::size_t end =
        std::min({bytes.find('\n'), bytes.size(), longest_log_line - line.size()});
    line += bytes.substr(0, end);
    if (end == bytes.size()) break;
    bytes.remove_prefix(bytes[end] == '\n' ? end + 1 : end);
    remember(now, lines.emplace_back(std::exchange(line, {})));
  }
  return lines;
}

std::vector<std::string> ProgramLog::finish(Instant now) {
  std::vector<std::string> lines;
  for (std::string& line : unfinished_) {
    if (!line.empty()) remember(now, lines.emplace_back(std::exchange(line, {})));
  }
  return lines;
}

void ProgramLog::remember(Instant now, const std::string& line) {
  if (line.find_first_not_of(" \t\r") == std::string::npos) return;
  recent_.push_back({now, line.substr(0, longest_quote)});
  if (recent_.size() > remembered_lines) recent_.pop_front();
  const bool is_new = starts_stack_trace(line) && !shows_stack_trace(now);
  if (is_new) trace_start_ = recent_.back();
  // Python prints the exception that ends the program after its causes.
  if (is_new || line.starts_with(python_trace)) trace_.clear();
  if (is_new && line.starts_with(end_of_node_trace)) {
    for (const Line& earlier : recent_) {
      if (now - earlier.at <= last_moments) trace_.push_back(earlier.text);
    }
  } else if (shows_stack_trace(now) && trace_.size() < longest_trace) {
    trace_.push_back(line.substr(0, longest_trace_line));
  }
}

std::vector<std::string> ProgramLog::stack_trace(Instant now) const {
  return shows_stack_trace(now) ? trace_ : std::vector<std::string>();
}

bool ProgramLog::shows_stack_trace(Instant now) const {
  return trace_start_ && now - trace_start_->at <= last_moments;
}

std::string ProgramLog::telling_line(Instant now) const {
  if (recent_.empty()) return {};
  // Go names the error first, and its stack traces are long.
  if (shows_stack_trace(now) && (trace_start_->text.starts_with("panic: ") ||
                                 trace_start_->text.starts_with("fatal error: ")))
    return text::one_line(trace_start_->text);
  for (auto line = recent_.rbegin(); line != recent_.rend(); ++line) {
    if (now - line->at <= last_moments && names_an_error(line->text))
      return text::one_line(line->text);
  }
  return text::one_line(shows_stack_trace(now) ? trace_start_->text : recent_.back().text);
}

std::string ProgramLog::last_lines() const {
  constexpr std::size_t shown = 8;
  std::string lines;
  for (std::size_t i = recent_.size() - std::min(recent_.size(), shown); i < recent_.size(); ++i)
    lines += "\n  | " + text::one_line(recent_[i].text);
  return lines;
}

}  // namespace lockstep::sim::programs
