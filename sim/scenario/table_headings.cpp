#include "sim/scenario/table_headings.hpp"

#include <algorithm>
#include <cctype>

namespace lockstep::sim {
namespace {

// How plainly the heading names a round trip, from 0 to 3. A bare "round" or "ping" may be a
// counter.
int plainness_of_heading(const std::string& heading) {
  if (heading_has(heading, {"rtt", "trip", "roundtrip"})) return 3;
  if (heading_has(heading, {"latency", "latencies"})) return 2;
  const bool is_timed_ping =
      heading_has(heading, {"ping"}) &&
      (unit_in_heading(heading) != 0 ||
       heading_has(heading, {"time", "avg", "mean", "average", "median", "p50"}));
  return is_timed_ping || heading_has(heading, {"delay"}) ? 1 : 0;
}

bool mentions_another_quantity(const std::string& heading) {
  return heading_has(
      heading,
      {"jitter",   "mdev", "stddev", "stdev",      "std",       "sd",  "dev",  "deviation", "var",
       "variance", "loss", "lost",   "throughput", "bandwidth", "kb",  "mb",   "gb",        "kbps",
       "mbps",     "gbps", "bytes",  "count",      "samples",   "seq", "hops", "ttl",       "km"});
}

// "max", "p99" or "95th".
bool names_an_extreme(const std::string& heading) {
  const auto is_quantile = [](const std::string& word) {
    const std::size_t digit = word.find_first_of("0123456789");
    return word != "p50" && word != "50th" &&
           ((digit == 1 && word.front() == 'p') || (digit == 0 && word.ends_with("th")));
  };
  return heading_has(heading, {"min", "minimum", "max", "maximum", "best", "worst", "tail"}) ||
         std::ranges::any_of(heading_words(heading), is_quantile);
}

}  // namespace

std::vector<std::string> heading_words(const std::string& heading) {
  std::vector<std::string> terms(1);
  for (const char c : heading) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || byte >= 0x80) {
      terms.back() += static_cast<char>(std::tolower(byte));
    } else if (!terms.back().empty()) {
      terms.emplace_back();
    }
  }
  if (terms.back().empty()) terms.pop_back();
  return terms;
}

bool heading_has(const std::string& heading, HeadingWords wanted) {
  const std::vector<std::string> terms = heading_words(heading);
  return std::ranges::find_first_of(terms, wanted) != terms.end();
}

double unit_in_heading(const std::string& heading) {
  const std::vector<std::string> terms = heading_words(heading);
  const std::string last =
      terms.empty() || heading.find("US") != std::string::npos ? "" : terms.back();
  if (heading_has(heading, {"ms", "msec", "millis", "milliseconds"})) return 1e6;
  if (last == "us" || heading_has(heading, {"µs", "μs", "usec", "micros", "microseconds"}))
    return 1e3;
  if (last == "ns" || heading_has(heading, {"nsec", "nanos", "nanoseconds"})) return 1;
  return last == "s" || last == "sec" || last == "secs" || last == "seconds" ? 1e9 : 0;
}

bool names_another_quantity(const std::string& heading) {
  return plainness_of_heading(heading) == 0 &&
         heading_has(heading, {"jitter", "loss", "throughput", "bandwidth"});
}

int round_trip_rank(const std::string& heading) {
  const bool is_mean = heading_has(heading, {"avg", "mean", "average"});
  const bool is_ping_summary = is_mean && std::ranges::count(heading, '/') >= 2;
  const int plainness = plainness_of_heading(heading);
  if (!is_ping_summary && mentions_another_quantity(heading)) return 0;
  if (!is_ping_summary && names_an_extreme(heading)) return plainness > 0 ? 1 : 0;
  const int statistic = is_mean ? 2 : heading_has(heading, {"median", "p50", "50th"}) ? 1 : 0;
  const bool is_bare = std::ranges::count_if(heading_words(heading), [](const std::string& word) {
                         return word != "in" && word != "time" && unit_in_heading(word) == 0;
                       }) == 1;
  if (plainness > 0 || is_ping_summary || (statistic > 0 && is_bare))
    return 3 + 4 * statistic + plainness;
  // "avg_connect_ms" and "ping" count only if nothing is plainer.
  return (statistic > 0 && unit_in_heading(heading) != 0) ||
                 (is_bare && heading_has(heading, {"ping"}))
             ? 2
             : 0;
}

}  // namespace lockstep::sim
