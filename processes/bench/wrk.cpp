#include "processes/bench/wrk.hpp"

#include <fmt/format.h>

#include <fstream>
#include <regex>
#include <stdexcept>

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

std::string output_of_wrk(const std::string& url, unsigned connections, unsigned seconds,
                          const std::string& script, const std::string& folder) {
  const std::string file = folder + "/load.lua";
  std::ofstream(file) << script;
  const Finished wrk =
      run_tool({"wrk", "-t1", fmt::format("-c{}", connections), fmt::format("-d{}s", seconds),
                "--timeout", "10s", "--latency", "-s", file, url});
  return wrk.out + wrk.err;
}

}  // namespace

bool wrk_is_installed() { return is_in_path("wrk"); }

LoadResult run_wrk(const std::string& url, unsigned connections, unsigned seconds,
                   const std::string& script, const std::string& folder) {
  return parse_wrk(output_of_wrk(url, connections, seconds, script, folder));
}

// A connection asks again when it is answered, and Lua's clock has whole seconds.
LoadResult run_wrk_connected(const std::string& url, unsigned connections, unsigned seconds,
                             const std::string& script, const std::string& folder) {
  const std::string counting = fmt::format(R"(local ask, from, loader = request, os.time() + {}
counted = 0
request = function()
  local second = os.time() - from
  if second >= 0 and second < {} then counted = counted + 1 end
  return ask()
end
setup = function(thread) loader = thread end
done = function() print('Counted: ' .. loader:get('counted')) end
)",
                                           connect_seconds + 1, seconds);
  const std::string output =
      output_of_wrk(url, connections, connect_seconds + 1 + seconds, script + counting, folder);
  LoadResult result = parse_wrk(output);
  result.per_s = static_cast<double>(count_of(output, R"(Counted: (\d+))")) / seconds;
  if (result.per_s == 0) throw std::runtime_error("wrk counted no answer: " + output);
  return result;
}

LoadResult parse_wrk(std::string_view output) {
  const std::string text(output);
  std::smatch rate, median;
  if (!std::regex_search(text, rate, std::regex(R"(Requests/sec:\s+([0-9.]+))")) ||
      !std::regex_search(text, median, std::regex(R"(50%\s+([0-9.]+)(us|ms|s|m))")))
    throw std::runtime_error("wrk did not measure: " + text);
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
