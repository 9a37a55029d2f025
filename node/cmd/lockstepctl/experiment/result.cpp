#include "node/cmd/lockstepctl/experiment/result.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <map>
#include <numeric>

#include "core/text/csv_cell.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl::experiment {
namespace {

namespace fs = std::filesystem;
using Cells = std::vector<std::vector<std::string>>;

std::string cell_of(const Json& value) {
  if (value.is_number_float()) return fmt::format("{}", value.get<double>());
  return value.is_null() ? "" : value.is_string() ? value.get<std::string>() : value.dump();
}

// The first row names the columns.
Cells cells_of(const Json& table) {
  Cells rows(1);
  if (table.is_object()) {
    rows[0] = {"figure", "value"};
    for (const auto& [name, value] : table.items()) rows.push_back({name, cell_of(value)});
    return rows;
  }
  for (const Json& row : table) {
    rows.emplace_back();
    for (const auto& [name, value] : row.items()) {
      if (rows.size() == 2) rows[0].push_back(name);
      rows.back().push_back(cell_of(value));
    }
  }
  return rows;
}

std::string csv_of(const Json& table) {
  std::string text;
  for (auto& row : cells_of(table)) {
    for (std::string& cell : row) cell = text::csv_cell(cell);
    text += fmt::format("{}\n", fmt::join(row, ","));
  }
  return text;
}

[[noreturn]] void cannot_keep(const fs::path& home, std::error_code why) {
  throw Stop(exit_cannot_write,
             fmt::format("{}: {}; name another folder with --out", home.string(), why.message()));
}

fs::path keep(const fs::path& home, const std::map<std::string, std::string>& files) {
  const fs::path partial = home / fmt::format("{}.partial", getpid());
  try {
    fs::create_directories(partial);
    for (const auto& [name, text] : files) {
      std::ofstream file(partial / name, std::ios::binary);
      if (!(file << text).flush()) throw std::system_error(errno, std::generic_category());
    }
    const auto stamp = fmt::format("{:%Y%m%dT%H%M%S}Z", fmt::gmtime(std::time(nullptr)));
    std::string name = stamp;
    for (int more = 2; fs::exists(home / name); ++more) name = fmt::format("{}-{}", stamp, more);
    fs::rename(partial, home / name);
    fs::create_directory_symlink(name, partial);
    fs::rename(partial, home / "latest");
    return home / name;
  } catch (const std::system_error& error) {
    std::error_code further;  // the first one is told
    fs::remove_all(partial, further);
    cannot_keep(home, error.code());
  }
}

void print_tables(const Result& result) {
  fmt::print("{}\n\n", result.title);
  for (const Json* table : {&result.timeline, &result.figures}) {
    if (table->empty()) continue;
    print_columns(cells_of(*table));
    fmt::print("\n");
  }
  for (const std::string& flaw : result.flaws) fmt::print("{}\n", flaw);
}

}  // namespace

double rounded(double value) {
  return std::abs(value) >= 1000 ? std::round(value) : std::stod(fmt::format("{:.4g}", value));
}

Json figures_of_times(std::vector<double> ms) {
  Json figures;
  for (const char* name : {"mean_ms", "min_ms", "p95_ms", "max_ms", "stdev_ms"})
    figures[name] = nullptr;
  if (ms.empty()) return figures;
  std::sort(ms.begin(), ms.end());
  const auto n = static_cast<double>(ms.size());
  const double mean = std::accumulate(ms.begin(), ms.end(), 0.0) / n, rank = 0.95 * (n - 1);
  double squares = 0;
  for (const double one : ms) squares += (one - mean) * (one - mean);
  figures["mean_ms"] = rounded(mean);
  figures["min_ms"] = rounded(ms.front());
  figures["p95_ms"] =
      rounded(std::lerp(ms[static_cast<std::size_t>(rank)],
                        ms[static_cast<std::size_t>(std::ceil(rank))], rank - std::floor(rank)));
  figures["max_ms"] = rounded(ms.back());
  if (ms.size() > 1) figures["stdev_ms"] = rounded(std::sqrt(squares / (n - 1)));
  return figures;
}

void require_writable(const fs::path& home) {
  std::error_code error;
  fs::create_directories(home, error);
  if (!error && access(home.c_str(), W_OK) != 0) error = {errno, std::generic_category()};
  if (error) cannot_keep(home, error);
}

int publish(const Result& result, Json about, const fs::path& home, bool as_json) {
  if (!as_json) print_tables(result);
  if (!result.advice.empty()) fmt::print(as_json ? stderr : stdout, "{}\n", result.advice);
  const char* verdict = result.flaws.empty() ? "pass" : "violated";
  about.update({{"title", result.title},
                {"why", result.why},
                {"method", result.method},
                {"verdict", verdict},
                {"flaws", result.flaws},
                {"figures", result.figures}});
  const std::string name = home.filename().string();
  std::map<std::string, std::string> files{{name + ".csv", csv_of(result.figures)},
                                           {name + ".svg", result.picture},
                                           {"samples.csv", csv_of(result.samples)}};
  if (!result.timeline.empty()) {
    about["timeline"] = result.timeline;
    files["timeline.csv"] = csv_of(result.timeline);
  }
  files["experiment.json"] = about.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
  const std::string folder = keep(home, files).string();
  about["path"] = folder;
  if (as_json)
    fmt::print("{}\n", node::dumped(about));
  else
    fmt::print("results: {}\nverdict: {}\n", folder, verdict);
  return result.flaws.empty() ? exit_ok : exit_no;
}

}  // namespace lockstep::ctl::experiment
