// The pictures of experiments, as SVG of the width of a paper's column. They are drawn here since
// a machine that has lockstepctl need have nothing else.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace lockstep::ctl::experiment {

// Times are milliseconds.
struct TimeChart {
  struct Post {
    double asked = 0, took = 0;
    bool done = false;
  };
  struct Span {
    double from = 0;  // until the next one, or the end
    std::string role;
  };
  struct Lane {
    std::string name;
    std::vector<Span> spans;
  };
  double from = 0, until = 0;
  std::string since;  // what time 0 is
  std::vector<Post> posts;
  std::vector<std::pair<std::string, double>> levels;  // of latency, as the mean
  std::vector<Lane> lanes;
};
// The latency of each post at the time when it was asked for, below a lane for each member.
[[nodiscard]] std::string draw_times(const std::string& title, const TimeChart& chart);

// ms[from][to]; none: no ping came back.
using Matrix = std::vector<std::vector<std::optional<double>>>;
[[nodiscard]] std::string draw_heat(const std::string& title, const std::vector<std::string>& names,
                                    const Matrix& ms);

}  // namespace lockstep::ctl::experiment
