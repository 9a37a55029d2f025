#include "tools/bench/node/wrk.hpp"

#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <thread>

#include "sim/base/process/programs.hpp"

namespace lockstep::processes {
namespace {

double milliseconds_of(double number, const std::string& unit) {
  if (unit == "us") return number / 1000;
  if (unit == "s") return number * 1000;
  if (unit == "m") return number * 60'000;
  return number;
}

// The rest of the line after the first `label`, or an empty string if there is no such label.
std::string after_label(const std::string& text, std::string_view label) {
  const std::size_t found = text.find(label);
  if (found == std::string::npos) return "";
  const std::size_t start = found + label.size();
  return text.substr(start, text.find('\n', start) - start);
}

std::uint64_t count_of(const std::string& text, std::string_view label) {
  const std::string rest = after_label(text, label);
  return rest.empty() ? 0 : std::stoull(rest);
}

std::vector<std::string> wrk_command(const std::string& url, unsigned connections, unsigned seconds,
                                     const std::string& script, const std::string& folder) {
  const std::string file = folder + "/load.lua";
  std::ofstream(file) << script;
  return {"wrk",
          "-t1",
          fmt::format("-c{}", connections),
          fmt::format("-d{}s", seconds),
          "--timeout",
          "10s",
          "--latency",
          "-s",
          file,
          url};
}

}  // namespace

bool wrk_is_installed() { return is_in_path("wrk"); }

LoadResult run_wrk(const std::string& url, unsigned connections, unsigned seconds,
                   const std::string& script, const std::string& folder) {
  const Finished wrk = run_tool(wrk_command(url, connections, seconds, script, folder));
  return parse_wrk(wrk.out + wrk.err);
}

std::array<LoadResult, 2> run_wrk_in_turns(const std::array<Rival, 2>& rivals, unsigned connections,
                                           unsigned seconds, const std::string& script,
                                           const std::string& folder) {
  using Steady = std::chrono::steady_clock;
  constexpr std::chrono::milliseconds connecting(3000), turn(200);
  constexpr unsigned turns_a_second = 5, spare_seconds = 600;
  struct Side {
    ScratchFile output;
    std::optional<Child> wrk;
    std::uint64_t before = 0;
    std::chrono::duration<double> had{};
    ~Side() {
      if (wrk) wrk->send(SIGCONT);  // or it would not hear that it is to end
    }
  };
  std::array<Side, 2> sides;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    Side& side = sides[i];
    side.wrk.emplace(
        wrk_command(rivals[i].url, connections, 2 * seconds + spare_seconds, script, folder),
        Streams{.out = side.output.descriptor(), .err = side.output.descriptor()});
    std::this_thread::sleep_for(connecting);
    side.wrk->send(SIGSTOP);
  }
  for (std::size_t i = 0; i < sides.size(); ++i) sides[i].before = rivals[i].served();
  for (unsigned i = 0; i < 2 * turns_a_second * seconds; ++i) {
    Side& side = sides[(i + i / 2) % 2];  // each is first every other time
    const auto begun = Steady::now();
    side.wrk->send(SIGCONT);
    std::this_thread::sleep_for(turn);
    side.wrk->send(SIGSTOP);
    side.had += Steady::now() - begun;
  }
  std::array<LoadResult, 2> results;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    Side& side = sides[i];
    const std::uint64_t served = rivals[i].served() - side.before;
    side.wrk->send(SIGCONT);
    // It tells what it has measured when this reaches its main thread, which the first need not.
    for (; !side.wrk->ended(); std::this_thread::sleep_for(turn)) side.wrk->send(SIGINT);
    results[i] = parse_wrk(side.output.content());
    results[i].per_s = static_cast<double>(served) / side.had.count();
  }
  return results;
}

LoadResult parse_wrk(std::string_view output) {
  const std::string text(output);
  LoadResult result;
  double median = 0;
  std::string unit;
  if (!(std::istringstream(after_label(text, "Requests/sec:")) >> result.per_s) ||
      !(std::istringstream(after_label(text, " 50% ")) >> median >> unit))
    throw std::runtime_error("wrk produced no measurement: " + text);
  result.p50_ms = milliseconds_of(median, unit);
  result.errors = count_of(text, "Non-2xx or 3xx responses:");
  const std::string sockets = after_label(text, "Socket errors:");
  for (const char* kind : {"connect", "read", "write", "timeout"})
    result.errors += count_of(sockets, kind);
  return result;
}

}  // namespace lockstep::processes
