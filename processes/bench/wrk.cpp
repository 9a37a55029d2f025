#include "processes/bench/wrk.hpp"

#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <optional>
#include <regex>
#include <stdexcept>
#include <thread>

#include "sim/process/programs.hpp"

namespace lockstep::processes {
namespace {

double milliseconds_of(double number, const std::string& unit) {
  if (unit == "us") return number / 1000;
  if (unit == "s") return number * 1000;
  if (unit == "m") return number * 60'000;
  return number;
}

// The first group of `pattern`, or `otherwise` where it does not occur.
std::uint64_t count_of(const std::string& text, const char* pattern) {
  std::smatch found;
  return std::regex_search(text, found, std::regex(pattern)) ? std::stoull(found[1]) : 0;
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
  using Clock = std::chrono::steady_clock;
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
    const auto begun = Clock::now();
    side.wrk->send(SIGCONT);
    std::this_thread::sleep_for(turn);
    side.wrk->send(SIGSTOP);
    side.had += Clock::now() - begun;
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
  std::smatch rate, median;
  if (!std::regex_search(text, rate, std::regex(R"(Requests/sec:\s+([0-9.]+))")) ||
      !std::regex_search(text, median, std::regex(R"(50%\s+([0-9.]+)(us|ms|s|m))")))
    throw std::runtime_error("wrk produced no measurement: " + text);
  LoadResult result;
  result.per_s = std::stod(rate[1]);
  result.p50_ms = milliseconds_of(std::stod(median[1]), median[2]);
  result.errors = count_of(text, R"(Non-2xx or 3xx responses: (\d+))") +
                  count_of(text, R"(Socket errors: connect (\d+))") +
                  count_of(text, R"(Socket errors: connect \d+, read (\d+))") +
                  count_of(text, R"(Socket errors: connect \d+, read \d+, write (\d+))") +
                  count_of(text, R"(Socket errors: .* timeout (\d+))");
  return result;
}

}  // namespace lockstep::processes
