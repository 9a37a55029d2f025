#include "tools/bench/node/wrk.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

namespace lockstep::processes {
namespace {

std::string wrk_report(const std::string& median, const std::string& errors) {
  return "    Latency     1.20ms  310.00us   9.10ms   87.50%\n"
         "  Latency Distribution\n"
         "     50%  " +
         median + "\n     75%    1.40ms\n  9000 requests in 1.00s, 1.10MB read\n" + errors +
         "Requests/sec:   8999.25\nTransfer/sec:      1.10MB\n";
}

TEST_CASE("wrk's report gives the rate, and the median latency in each unit") {
  const LoadResult result = parse_wrk(wrk_report("250.00us", ""));
  CHECK(result.per_s == 8999.25);
  CHECK(result.p50_ms == 0.25);
  CHECK(result.errors == 0);
  CHECK(parse_wrk(wrk_report("1.25ms", "")).p50_ms == 1.25);
  CHECK(parse_wrk(wrk_report("1.50s ", "")).p50_ms == 1500);
  CHECK(parse_wrk(wrk_report("2.00m ", "")).p50_ms == 120'000);
}

TEST_CASE("all kinds of errors in wrk's report are added up") {
  const std::string errors =
      "  Socket errors: connect 1, read 20, write 300, timeout 4000\n"
      "  Non-2xx or 3xx responses: 50000\n";
  CHECK(parse_wrk(wrk_report("1.25ms", errors)).errors == 54321);
}

TEST_CASE("output of wrk without a measurement is refused") {
  CHECK_THROWS_AS((void)parse_wrk("unable to connect"), std::runtime_error);
  CHECK_THROWS_AS((void)parse_wrk("Requests/sec: 5.00\n"), std::runtime_error);
}

}  // namespace
}  // namespace lockstep::processes
