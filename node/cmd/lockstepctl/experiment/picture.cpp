#include "node/cmd/lockstepctl/experiment/picture.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

namespace lockstep::ctl::experiment {
namespace {

// Points.
constexpr double column_width = 252, plot_left = 36, plot_right = 242, plot_height = 100;
// Of Okabe and Ito, as in plots/style.py.
constexpr const char *blue = "#0072B2", *orange = "#E69F00", *red = "#D55E00", *green = "#009E73",
                     *grey = "#CFCFCF", *pale = "#EBEBEB", *ink = "#222222";

std::string xml_of(std::string_view text) {
  std::string xml;
  for (const char c : text)
    xml += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
  return xml;
}

class Sheet {
 public:
  void box(double x, double y, double width, double height, const char* colour, double cover = 1) {
    body_ += fmt::format(
        "<rect x='{:.2f}' y='{:.2f}' width='{:.2f}' height='{:.2f}' fill='{}' "
        "fill-opacity='{:.2f}'/>\n",
        x, y, width, height, colour, cover);
  }
  // Dots that would hide one another are drawn once, which bounds the file.
  void dot(double x, double y, const char* colour) {
    if (!dotted_.insert(fmt::format("{:.0f} {:.0f} {}", x / 1.3, y / 1.3, colour)).second) return;
    body_ += fmt::format("<circle cx='{:.1f}' cy='{:.1f}' r='1.3' fill='{}'/>\n", x, y, colour);
  }
  void text(double x, double y, std::string_view words, const char* anchor = "middle",
            int degrees = 0) {
    body_ += fmt::format(
        "<text transform='translate({:.1f} {:.1f}) rotate({})' text-anchor='{}'>{}</text>\n", x, y,
        degrees, anchor, xml_of(words));
  }
  // Of a legend; where the next one goes.
  double key(double x, double y, std::string_view name, const char* colour) {
    box(x, y - 5, 5, 5, colour);
    text(x + 7, y, name, "start");
    return x + 15 + 4.3 * static_cast<double>(name.size());
  }
  // `lockstep report` takes dc:title for the caption.
  [[nodiscard]] std::string svg(const std::string& title, double width, double height) const {
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" width="{0}pt" height="{1}pt"
 viewBox="0 0 {0} {1}" font-family="Helvetica, Arial, sans-serif" font-size="7" fill="{4}">
<title>{2}</title>
<metadata xmlns:dc="http://purl.org/dc/elements/1.1/"><dc:title>{2}</dc:title></metadata>
<rect width="{0}" height="{1}" fill="white"/>
{3}</svg>
)",
        width, height, xml_of(title), body_, ink);
  }

 private:
  std::string body_;
  std::set<std::string> dotted_;
};

// Values from `low` to `high`, which is more, at places from `begin` to `end`.
struct Axis {
  double low, high, begin, end;
  double operator()(double value) const {
    return std::lerp(begin, end, (value - low) / (high - low));
  }
  [[nodiscard]] std::vector<double> ticks() const {
    const double least = (high - low) / 7, ten = std::pow(10, std::floor(std::log10(least)));
    const double step = ten * (least <= 2 * ten ? 2 : least <= 5 * ten ? 5 : 10);
    std::vector<double> all;
    for (auto k = static_cast<int>(std::ceil(low / step)); k * step <= high; ++k)
      all.push_back(k * step);
    return all;
  }
};

// How much height they take.
double draw_lanes(Sheet& sheet, const TimeChart& chart, const Axis& x) {
  if (chart.lanes.empty()) return 0;
  const auto colour_of = [](std::string_view role) {
    return role == "leads" ? blue : role == "follows" ? grey : role == "elects" ? orange : red;
  };
  double left = plot_left, top = 16;
  for (const char* role : {"leads", "follows", "elects", "down"})
    left = sheet.key(left, 11, role, colour_of(role));
  for (const auto& [name, spans] : chart.lanes) {
    sheet.text(plot_left - 3, top + 7, name, "end");
    for (std::size_t i = 0; i < spans.size(); ++i) {
      const double from = x(spans[i].from);
      const double until = x(i + 1 < spans.size() ? spans[i + 1].from : chart.until);
      sheet.box(from, top, until - from, 9, colour_of(spans[i].role));
    }
    top += 12;
  }
  return top;
}

}  // namespace

std::string draw_times(const std::string& title, const TimeChart& chart) {
  Sheet sheet;
  const Axis x{chart.from, std::max(chart.until, chart.from + 1), plot_left, plot_right};
  const double top = draw_lanes(sheet, chart, x) + 16, bottom = top + plot_height;
  double longest = 0.001;
  for (const auto& post : chart.posts) longest = std::max(longest, post.took);
  const Axis y{0, longest * 1.05, bottom, top};
  for (const double tick : y.ticks()) {
    sheet.box(plot_left, y(tick), plot_right - plot_left, 0.5, tick == 0 ? ink : pale);
    sheet.text(plot_left - 3, y(tick) + 2.5, fmt::format("{:g}", tick), "end");
  }
  for (const double tick : x.ticks()) {
    sheet.box(x(tick), bottom, 0.5, 3, ink);
    sheet.text(x(tick), bottom + 11, fmt::format("{:g}", tick / 1000));
  }
  sheet.text(9, (top + bottom) / 2, "latency of a post (ms)", "middle", -90);
  sheet.text((plot_left + plot_right) / 2, bottom + 21, "time since " + chart.since + " (s)");
  for (const auto& post : chart.posts)
    sheet.dot(x(post.asked), y(post.took), post.done ? blue : red);
  double left = plot_left;
  for (const auto& [name, ms] : chart.levels) {
    const char* colour = left == plot_left ? green : ink;
    sheet.box(plot_left, y(ms), plot_right - plot_left, 0.6, colour);
    left = sheet.key(left, top - 5, fmt::format("{} {} ms", name, ms), colour);
  }
  if (std::any_of(chart.posts.begin(), chart.posts.end(), [](auto post) { return !post.done; }))
    sheet.key(left, top - 5, "no answer", red);
  return sheet.svg(title, column_width, bottom + 26);
}

std::string draw_heat(const std::string& title, const std::vector<std::string>& names,
                      const Matrix& ms) {
  constexpr double height = 26, top = 16;
  double label = 26, longest = 0.001;
  for (const auto& name : names) label = std::max(label, 4.2 * static_cast<double>(name.size()));
  for (const auto& row : ms) {
    for (const auto& cell : row) longest = std::max(longest, cell.value_or(0));
  }
  const auto count = static_cast<double>(names.size());
  const double left = label + 8, width = std::max(label, (plot_right - left) / count);
  Sheet sheet;
  for (std::size_t from = 0; from < names.size(); ++from) {
    const double y = top + height * static_cast<double>(from);
    sheet.text(left - 4, y + 15, names[from], "end");
    for (std::size_t to = 0; to < names.size(); ++to) {
      const double x = left + width * static_cast<double>(to);
      if (from == 0) sheet.text(x + width / 2, top - 4, names[to]);
      if (from == to) continue;
      const auto& cell = ms[from][to];
      sheet.box(x, y, width - 1, height - 1, cell ? red : pale,
                cell ? 0.05 + 0.75 * *cell / longest : 1);
      sheet.text(x + width / 2, y + 15, cell ? fmt::format("{}", *cell) : "lost");
    }
  }
  const double bottom = top + height * count;
  sheet.text(left + width * count / 2, bottom + 10, "mean round trip from row to column (ms)");
  return sheet.svg(title, std::round(left + width * count + 10), bottom + 16);
}

}  // namespace lockstep::ctl::experiment
