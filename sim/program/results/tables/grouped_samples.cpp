#include "sim/program/results/tables/grouped_samples.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <fstream>
#include <map>
#include <set>

#include "core/text/parse_number.hpp"
#include "sim/base/stats/table_layout.hpp"
#include "sim/program/results/samples.hpp"
#include "sim/program/results/tables/csv_text.hpp"

namespace lockstep::sim {
namespace {

using SampleCells = std::vector<std::string>;

namespace sample_column {
constexpr std::size_t run = 0, metric = 1, client = 3, in_window = 5, value = 7, count = 8, end = 9;
}  // namespace sample_column

constexpr std::array sample_keys{"region", "client", "verb", "in_window", "time_s"};
constexpr const char* every_latency = "latency_ms";
constexpr const char* measured_latency = "window_latency_ms";

bool is_sample_key(const std::string& name) { return std::ranges::count(sample_keys, name) > 0; }

// Calls take(cells, line number) for each line below the header, and returns the header.
template <class Take>
SampleCells read_sample_table(const std::filesystem::path& file, const Take& take) {
  std::ifstream in(file);
  SampleCells header;
  std::string line;
  for (std::size_t number = 1; std::getline(in, line); ++number) {
    if (line.ends_with('\r')) line.pop_back();
    SampleCells cells = csv_fields(line);
    if (number == 1) {
      header = std::move(cells);
    } else if (cells.size() != header.size()) {
      throw BrokenRun(fmt::format("{}: line {}: {} fields, expected {}; run it again",
                                  file.string(), number, cells.size(), header.size()));
    } else {
      take(std::move(cells), number);
    }
  }
  return header;
}

SampleCells header_of_table(const std::filesystem::path& file) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return line.empty() ? SampleCells() : csv_fields(csv_lines(line).front());
}

class SampleGrouper {
 public:
  SampleGrouper(const std::filesystem::path& file, const std::filesystem::path& runs_file) {
    out_.file = file.string();
    out_.of_samples = true;
    names_ = csv_fields(csv_lines(samples_header).front());
    if (header_of_table(file) != names_)
      refuse(fmt::format("its columns are not {}; run it again", fmt::join(names_, ", ")));
    read_sample_table(file, [&](const SampleCells& cells, std::size_t) {
      metrics_.insert(cells[sample_column::metric]);
      if (!cells[sample_column::value].empty()) {
        const auto count = text::parse_number<std::uint32_t>(cells[sample_column::count]);
        counts_[cells[sample_column::metric]] += count.value_or(0);  // add() refuses a bad count
        if (cells[sample_column::in_window] == "1") counts_[measured_latency] += count.value_or(0);
      }
      if (!cells[sample_column::in_window].empty()) metrics_.insert(measured_latency);
    });
    const SampleCells header = read_sample_table(runs_file, [&](SampleCells cells, std::size_t) {
      const std::string run = cells.front();
      runs_[run] = std::move(cells);
    });
    const auto seed = std::ranges::find(header, "seed");
    if (seed != header.end() && seed - header.begin() >= 2) axes_.assign(header.begin() + 2, seed);
    names_.insert(names_.end(), header.begin(), header.end());
    verdict_ = static_cast<std::size_t>(std::ranges::find(header, "verdict") - header.begin());
  }

  [[nodiscard]] bool has(const std::string& metric) const { return metrics_.contains(metric); }

  Grouped group(const Wanted& wanted) {
    choose(wanted);
    check_size();
    read_sample_table(out_.file,
                      [&](SampleCells cells, std::size_t line) { add(std::move(cells), line); });
    add_groups_without_samples();
    count_runs();
    return std::move(out_);
  }

 private:
  [[noreturn]] void refuse(const std::string& why) const {
    throw BrokenRun(fmt::format("{}: {}", out_.file, why));
  }

  void choose(const Wanted& wanted) {
    out_.columns = wanted.columns;
    if (out_.columns.empty()) out_.columns = {every_latency};
    if (wanted.columns.empty() && has(measured_latency))
      out_.columns.emplace_back(measured_latency);
    for (const std::string& name : out_.columns) {
      if (!has(name))
        refuse(fmt::format("has no samples of '{}'; name one of {} with --column", name,
                           fmt::join(metrics_, ", ")));
      out_.of_operations = out_.of_operations || name == every_latency || name == measured_latency;
    }
    const SampleCells by = wanted.by.value_or(SampleCells());
    // The points of a sweep stay apart, unless the user says how to group its runs.
    if (!wanted.by || (!by.empty() && std::ranges::all_of(by, is_sample_key))) out_.by = axes_;
    out_.by.insert(out_.by.end(), by.begin(), by.end());
    for (const std::string& name : out_.by) {
      const auto found = table_layout::find_column(names_, name);
      if (found == names_.cend())
        refuse(fmt::format("has no column '{}'; group by {}{}{}", name,
                           fmt::join(sample_keys, ", "), axes_.empty() ? "" : ", ",
                           fmt::join(axes_, ", ")));
      by_.push_back(static_cast<std::size_t>(found - names_.cbegin()));
    }
  }

  // One row can stand for billions of samples. Statistics need each sample, and a sorted copy.
  void check_size() {
    std::uint64_t samples = 0;
    for (const std::string& name : out_.columns) samples += counts_[name];
    const auto memory = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
    if (samples > memory / (2 * sizeof(double)))
      refuse(fmt::format(
          "{} samples do not fit in memory; check the column 'count', or use fewer runs", samples));
  }

  void add(SampleCells cells, std::size_t line) {
    const std::string run = cells[sample_column::run], metric = cells[sample_column::metric];
    const bool answered = !cells[sample_column::value].empty();
    const auto value = text::parse_number<double>(answered ? cells[sample_column::value] : "0");
    const auto count = text::parse_number<std::uint32_t>(cells[sample_column::count]);
    if (!value || !std::isfinite(*value) || !count || (!runs_.empty() && !runs_.contains(run)))
      refuse(fmt::format("line {}: is not a sample of these runs; run it again", line));
    sampled_.insert(run);
    const bool measured = cells[sample_column::in_window] == "1";
    if (!runs_.empty()) cells.insert(cells.end(), runs_[run].begin(), runs_[run].end());
    for (std::size_t c = 0; c < out_.columns.size(); ++c) {
      if (out_.columns[c] != metric && !(measured && out_.columns[c] == measured_latency)) continue;
      Group& group = group_for(cells, out_.columns[c]);
      if (!has_passed(run) && counted_.emplace(group.key, run).second) ++group.not_passed;
      if (!answered) {
        group.by_column[c].unanswered += *count;
        continue;
      }
      group.samples[c].insert(group.samples[c].end(), *count, *value);
      auto& [sum, number] = group.by_column[c].runs[run];
      sum += *value * *count;
      number += *count;
    }
  }

  Group& group_for(const SampleCells& cells, const std::string& column) {
    SampleCells key;
    for (const std::size_t place : by_) {
      if (cells[place].empty() && place < sample_column::value) refuse_key(place, column);
      key.push_back(cells[place]);
    }
    return group_at(std::move(key));
  }

  Group& group_at(SampleCells key) {
    const auto [at, added] = places_.try_emplace(key, out_.groups.size());
    if (!added) return out_.groups[at->second];
    Group& group = out_.groups.emplace_back();
    group.key = std::move(key);
    group.samples.resize(out_.columns.size());
    group.by_column.resize(out_.columns.size());
    return group;
  }

  [[noreturn]] void refuse_key(std::size_t place, const std::string& column) const {
    const bool of_latency = column == every_latency || column == measured_latency;
    refuse(fmt::format("{} has no '{}'; {}", column, names_[place],
                       of_latency && place == sample_column::client
                           ? "a large sweep does not tell more than 64 clients apart, so group by "
                             "region, or replay one run"
                       : of_latency && names_[place] == "region"
                           ? "set network.regions in the scenario, or group by client"
                           : "leave it out of --by"));
  }

  [[nodiscard]] bool has_passed(const std::string& run) const {
    const auto found = runs_.find(run);
    return found == runs_.end() || verdict_ >= found->second.size() ||
           found->second[verdict_] == "pass";
  }

  // A point whose runs have no sample at all must not vanish from the table.
  void add_groups_without_samples() {
    if (std::ranges::any_of(by_, [](std::size_t place) { return place < sample_column::end; }))
      return;
    const std::size_t with_samples = out_.groups.size();
    for (const auto& [run, cells] : runs_) {
      SampleCells key;
      for (const std::size_t place : by_) key.push_back(cells[place - sample_column::end]);
      Group& group = group_at(key);
      if (places_[key] >= with_samples && !has_passed(run)) ++group.not_passed;
    }
  }

  void count_runs() {
    out_.rows = sampled_.size();
    for (const std::string& run : sampled_) out_.not_passed += has_passed(run) ? 0U : 1U;
    if (sampled_.size() < runs_.size())
      out_.notes.push_back(fmt::format("{}: has the samples of {} of the {} runs", out_.file,
                                       sampled_.size(), runs_.size()));
  }

  Grouped out_;
  SampleCells names_;  // the columns of samples.csv, then those of runs.csv
  SampleCells axes_;
  std::set<std::string> metrics_, sampled_;
  std::map<std::string, std::uint64_t> counts_;  // of samples with a value, by metric
  std::map<std::string, SampleCells> runs_;
  std::size_t verdict_ = 0;                                // the place of that column in runs.csv
  std::set<std::pair<SampleCells, std::string>> counted_;  // groups, with runs that did not pass
  std::vector<std::size_t> by_;
  std::map<SampleCells, std::size_t> places_;
};

}  // namespace

std::optional<Grouped> group_samples(const std::filesystem::path& result, const Wanted& wanted) {
  namespace fs = std::filesystem;
  const bool is_named = result.filename() == samples_name;
  fs::path table = fs::is_directory(result) ? result / "runs.csv" : result;
  if (is_named) table.replace_filename("runs.csv");
  if (wanted.window || table.filename() != "runs.csv") return std::nullopt;
  const bool of_sweep = fs::exists(table);
  // In the home of a scenario's sweeps, runs.csv is a link to that of one of them.
  if (of_sweep) table = fs::canonical(table);
  const fs::path file = fs::path(table).replace_filename(samples_name);
  const SampleCells header = header_of_table(of_sweep ? table : file.parent_path() / "metrics.csv");
  const auto is_missing = [&](const std::string& name) {
    return table_layout::find_column(header, name) == header.end();
  };
  const bool by_samples = std::ranges::any_of(
      wanted.by.value_or(SampleCells()),
      [&](const std::string& name) { return is_sample_key(name) && is_missing(name); });
  const bool of_history = wanted.columns.empty() || wanted.columns == SampleCells{every_latency};
  const bool certain = is_named || (of_sweep && by_samples);
  if (!certain && ((!of_sweep && of_history) || std::ranges::none_of(wanted.columns, is_missing)))
    return std::nullopt;
  if (!fs::exists(file)) {
    if (!certain) return std::nullopt;
    throw BrokenRun(fmt::format(
        "{}: has no samples of operations; a scenario without clients, a merged sweep and a sweep "
        "of an older version have none",
        result.string()));
  }
  SampleGrouper grouper(file, table);
  const auto is_sampled = [&](const std::string& name) { return grouper.has(name); };
  if (!certain && std::ranges::none_of(wanted.columns, is_sampled)) return std::nullopt;
  Grouped grouped = grouper.group(wanted);
  grouped.result = result.string();
  return grouped;
}

}  // namespace lockstep::sim
