#include "sim/hosted/programs/crash_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <iterator>
#include <set>
#include <utility>

#include "core/text/one_line.hpp"

namespace lockstep::sim::programs {
namespace {

using Frames = std::vector<supervisor::Frame>;

constexpr std::size_t shown_frames = 20, deepest_reporting_frame = 6;
// How many frames identify a crash. Frames without a name may all belong to a program's way of
// giving up, so more of those are needed, and most if the C library is linked in.
constexpr std::size_t named_frames = 3, unnamed_frames = 4, unnamed_frames_of_static_abort = 12;

bool is_in_runtime_library(const supervisor::Frame& frame) {
  for (const char* library : {"libc.so", "libc-", "libpthread", "ld-linux", "ld-musl", "libstdc++",
                              "libc++", "libgcc_s", "libasan", "libubsan", "libtsan"}) {
    if (frame.module.starts_with(library)) return true;
  }
  return false;
}

// The names are for programs that are linked statically.
bool is_runtime_frame(const supervisor::Frame& frame) {
  for (const char* name :
       {"_start", "raise", "gsignal", "abort", "pthread_kill", "start_thread", "clone", "clone3"}) {
    if (frame.function == name) return true;
  }
  const bool is_reserved = !frame.module.empty() && (frame.function.starts_with("__") ||
                                                     frame.function.starts_with("std::"));
  return frame.is_of_runtime || is_reserved || is_in_runtime_library(frame);
}

// Whether the function seems to report the failures of other functions.
bool reports_failures(const supervisor::Frame& frame) {
  std::string name = frame.function;
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const char* word : {"assert", "panic", "fatal"}) {
    if (name.find(word) != std::string::npos) return true;
  }
  return name.ends_with("abort") || name == "die";
}

std::string address_of_frame(const supervisor::Frame& frame) {
  if (frame.module.empty()) return {};
  return fmt::format("{}+{:#x}", frame.module, frame.offset);
}

std::string exact_place_of(const supervisor::Frame& frame) {
  return frame.source.empty() ? address_of_frame(frame) : frame.source;
}

std::string name_of_frame(const supervisor::Frame& frame) {
  const std::string name = frame.function.empty() ? exact_place_of(frame) : frame.function;
  return name.empty() ? "??" : name;
}

std::vector<std::string> stack_lines(std::string heading, const Frames& frames) {
  std::vector<std::string> lines{std::move(heading)};
  for (std::size_t i = 0; i < std::min(frames.size(), shown_frames); ++i) {
    const supervisor::Frame& frame = frames[i];
    const std::string address = address_of_frame(frame);
    lines.push_back(fmt::format("  #{:<2} {}{}{}", i,
                                frame.function.empty() ? "??" : frame.function,
                                frame.source.empty() ? "" : " at " + frame.source,
                                address.empty() ? "" : " (" + address + ")"));
  }
  if (frames.size() > shown_frames) lines.emplace_back("  … and more frames");
  return lines;
}

// Where a recursion runs out of stack is chance, so only the functions of its cycle count.
CrashReport report_of_overflow(const Frames& frames) {
  std::set<std::string> cycle;
  for (std::size_t i = frames.size() / 2; i < frames.size(); ++i)
    cycle.insert(name_of_frame(frames[i]));
  return {" in " + *cycle.begin(), fmt::format("stack overflow in {}", fmt::join(cycle, ", "))};
}

// A program that gives up on purpose has often gone through functions that report the failure, and
// one function may give up in several lines.
CrashReport report_of_frames(const std::string& kind, const Frames& all, bool is_on_purpose) {
  Frames own;
  std::copy_if(all.begin(), all.end(), std::back_inserter(own), [](const supervisor::Frame& frame) {
    return !is_runtime_frame(frame) && !(frame.function.empty() && exact_place_of(frame).empty());
  });
  if (own.empty()) own = all;
  std::size_t first = 0;
  for (std::size_t i = 0; is_on_purpose && i + 1 < own.size() && i < deepest_reporting_frame; ++i) {
    if (reports_failures(own[i])) first = i + 1;
  }
  const bool is_static =
      !all.front().module.empty() && std::ranges::none_of(all, is_in_runtime_library);
  const std::size_t count = !own[first].function.empty() ? named_frames
                            : is_on_purpose && is_static ? unnamed_frames_of_static_abort
                                                         : unnamed_frames;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(own.size(), first + count); ++i) {
    names.push_back(name_of_frame(own[i]));
    if (is_on_purpose && i <= first && !own[i].function.empty())
      names.back() += " (" + exact_place_of(own[i]) + ")";
  }
  return {" in " + name_of_frame(own[first]),
          fmt::format("{} in {}", kind, fmt::join(names, " < "))};
}

}  // namespace

CrashReport report_of_crash(const supervisor::Crash* crash, const PrintedStack& printed) {
  CrashReport report;
  const bool has_frames = crash != nullptr && !crash->frames.empty();
  // A runtime that aborts after its trace does so in the same place for every failure.
  if (!printed.frames.empty() && (!has_frames || crash->signal == SIGABRT)) {
    report = report_of_frames(printed.kind, printed.frames, true);
    report.lines = stack_lines("stack from the log (" + printed.kind + "):", printed.frames);
  } else if (has_frames) {
    const std::string kind = fmt::format("signal {}", crash->signal);
    const bool is_on_purpose =
        crash->signal == SIGABRT || crash->signal == SIGILL || crash->signal == SIGTRAP;
    report = crash->is_stack_overflow ? report_of_overflow(crash->frames)
                                      : report_of_frames(kind, crash->frames, is_on_purpose);
    const std::string detail = crash->is_stack_overflow ? ", stack overflow"
                               : crash->address ? fmt::format(", address {:#x}", *crash->address)
                                                : "";
    report.lines = stack_lines(fmt::format("stack of {} ({}{}):", crash->process, kind, detail),
                               crash->frames);
  }
  report.place = text::one_line(report.place);
  report.cause = text::one_line(report.cause);
  return report;
}

}  // namespace lockstep::sim::programs
