// What the headings of a table of round trips mean.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim {

using HeadingWords = std::initializer_list<std::string_view>;

// The words of a heading or a unit, in lower case: "RTT_avg (µs)" has "rtt", "avg" and "µs".
[[nodiscard]] std::vector<std::string> heading_words(const std::string& heading);
[[nodiscard]] bool heading_has(const std::string& heading, HeadingWords wanted);

// In nanoseconds; 0 if the heading names no unit. "US regions" and "City's name" name none.
[[nodiscard]] double unit_in_heading(const std::string& heading);

// True for "jitter (ms)" and "throughput", but not for "latency without loss".
[[nodiscard]] bool names_another_quantity(const std::string& heading);

// The higher the rank, the more likely the column has the typical round trip. The rank is 0 if the
// column has something else, or if its heading does not tell.
[[nodiscard]] int round_trip_rank(const std::string& heading);

}  // namespace lockstep::sim
