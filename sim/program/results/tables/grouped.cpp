#include "sim/program/results/tables/grouped.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <limits>
#include <map>
#include <sstream>

#include "core/text/to_text.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/base/stats/decomposed.hpp"
#include "sim/base/stats/quantity.hpp"
#include "sim/base/stats/table.hpp"
#include "sim/base/stats/windows.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/tables/grouped_samples.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/world/trace/history_reader.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;
using Texts = std::vector<std::string>;

const Texts history_keys{"verb", "key", "client", "region"};
const std::string latency = "latency_ms";

std::string table_text(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  if (!in || fs::is_directory(file) || (in.peek() != EOF && !(text << in.rdbuf())))
    throw NoRun(fmt::format("{}: cannot be read; name a sweep's or a run's folder, or a CSV in it",
                            file.string()));
  return text.str();
}

[[noreturn]] void refuse_table(const std::string& file, const std::string& why) {
  throw BrokenRun(fmt::format("{}: {}", file, why));
}

using table_layout::find_column;
using table_layout::name_key;

std::size_t column_place(const std::string& file, const Texts& names, const std::string& name) {
  const auto found = find_column(names, name);
  if (found == names.end())
    refuse_table(file, fmt::format("has no column '{}'; it has {}", name, fmt::join(names, ", ")));
  return static_cast<std::size_t>(found - names.begin());
}

// Restores the column names of runs.csv, points.csv or metrics.csv if somebody has respelled them.
Texts restored_names(const Texts& header) {
  const auto is_ours = [](const Texts& names) {
    return names.size() > 1 &&
           (names[0] == "from_s" || (names[0] == "run" && names[1] == "point") ||
            (names[0] == "point" && names[1] == "figure"));
  };
  Texts keys;
  for (const std::string& name : header) keys.push_back(name_key(name));
  return is_ours(keys) && !is_ours(header) ? keys : header;
}

// Groups in the order in which they came up. A group keeps the first spelling of its accents.
class Groups {
 public:
  explicit Groups(std::size_t columns) : columns_(columns) {}
  Group& at(const Texts& key) {
    Texts normal;
    for (const std::string& name : key) normal.push_back(decomposed(name));
    const auto [it, added] = places_.try_emplace(std::move(normal), groups_.size());
    if (added) groups_.push_back({key, std::vector<std::vector<double>>(columns_)});
    return groups_[it->second];
  }
  std::vector<Group> take() { return std::move(groups_); }

 private:
  std::size_t columns_;
  std::map<Texts, std::size_t> places_;
  std::vector<Group> groups_;
};

// A spreadsheet's error value, such as #DIV/0! or Err:502, or infinity.
bool is_failed_calculation(std::string_view field) {
  const std::string key =
      name_key(field.substr(field.starts_with('-') || field.starts_with('+') ? 1 : 0));
  return (field.starts_with('#') &&
          (field.ends_with('!') || field.ends_with('?') || field.ends_with("##"))) ||
         field.starts_with("Err:") || field.ends_with("∞") || key == "inf" || key == "infinity";
}

// Also recognises thousands that are separated by apostrophes or no-break spaces.
bool has_separators(std::string field) {
  for (const std::string_view mark : {"\u00a0", "\u202f", "\u2009", "'", "’"}) {
    const bool has_comma = field.find(',') != std::string::npos;
    for (std::size_t at = 0; (at = field.find(mark, at)) < 64;)
      field.replace(at, mark.size(), has_comma ? " " : ",");
  }
  return has_odd_marks(field);
}

struct CsvTable {
  std::string file;
  Table table;
  Texts names;

  explicit CsvTable(const fs::path& path)
      : file(path.string()), table(read(path)), names(restored_names(table.header())) {
    if (header().empty()) refuse_table(file, "is empty; run it again");
    table.skip_summaries();
  }
  [[nodiscard]] const Texts& header() const { return names; }
  [[nodiscard]] Texts fields(std::size_t row) const {
    try {
      return table.fields(row);
    } catch (const TableRefused& refused) {
      refuse_table(file, refused.what());
    }
  }
  [[nodiscard]] Quantity quantity(const std::string& field) const {
    return quantity_of(field, table.decimal_comma());
  }
  [[noreturn]] void no_number(std::size_t row, const std::string& column,
                              const std::string& field) const {
    refuse_table(
        file, fmt::format("line {}: {}: '{}' is not a number; {}", table.line(row), column, field,
                          has_separators(field)
                              ? "use a decimal point and no other separators, as in 1234.5"
                          : is_failed_calculation(field) ? "correct or empty the cell"
                                                         : "name another --column"));
  }

 private:
  static Table read(const fs::path& path) {
    try {
      return Table(table_text(path));
    } catch (const TableRefused& refused) {
      refuse_table(path.string(), refused.what());
    }
  }
};

// The columns whose fields are all numbers or blank, apart from those in `by`. A damaged number in
// such a column is refused. A column that mixes numbers and words is left out with a warning.
Texts numeric_columns(const CsvTable& csv, const Texts& by) {
  struct Seen {
    bool numbers = false;
    std::optional<std::pair<std::size_t, std::string>> word, damaged;  // the first, with its row
  };
  const Texts& header = csv.header();
  std::vector<Seen> seen(header.size());
  for (std::size_t row = 0; row < csv.table.size(); ++row) {
    const Texts fields = csv.fields(row);
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const Quantity::Kind kind = csv.quantity(fields[i]).kind;
      seen[i].numbers = seen[i].numbers || kind == Quantity::Kind::number;
      if (kind != Quantity::Kind::text || seen[i].word) continue;
      auto& first = has_separators(fields[i]) || is_failed_calculation(fields[i]) ? seen[i].damaged
                                                                                  : seen[i].word;
      if (!first) first.emplace(row, fields[i]);
    }
  }
  Texts names;
  for (std::size_t i = 0; i < seen.size(); ++i) {
    const auto is_this = [&](const std::string& name) {
      return column_place(csv.file, header, name) == i;
    };
    if (header[i].empty() || std::any_of(by.begin(), by.end(), is_this)) continue;
    const auto& [numbers, word, damaged] = seen[i];
    if (word && numbers)
      fmt::print(stderr,
                 "lockstep: {}: line {}: {}: '{}' is not a number, so the column is left out\n",
                 csv.file, csv.table.line(word->first), header[i], word->second);
    if (word) continue;
    if (damaged) csv.no_number(damaged->first, header[i], damaged->second);
    names.push_back(header[i]);
  }
  return names;
}

// What is asked for where nothing is said, by the kind of table.
void choose_columns(const CsvTable& csv, const Wanted& wanted, Grouped& out) {
  const Texts& header = csv.header();
  const auto at = [&](const char* name) { return find_column(header, name); };
  out.columns = wanted.columns;
  out.by = wanted.by.value_or(Texts{});
  const auto point = at("point"), seed = at("seed"), digest = at("digest");
  if (point < seed && seed < digest && digest != header.end()) {
    if (!wanted.by) out.by.assign(point + 1, seed);
    if (out.columns.empty()) out.columns.assign(digest + 1, header.end());
  } else if (out.columns.empty()) {
    out.columns = numeric_columns(csv, out.by);
  }
  const bool of_points = header.size() > 1 && header[0] == "point" && header[1] == "figure";
  if (!wanted.by && of_points) out.by = {"figure"};
  // What comes after the quantiles are the point's values on the axes.
  const auto axes = std::find(header.begin(), header.end(), "max");
  if (wanted.columns.empty() && of_points && axes != header.end())
    std::erase_if(out.columns, [&](const std::string& name) {
      return std::find(axes + 1, header.end(), name) != header.end();
    });
  if (wanted.columns.empty())
    std::erase_if(out.columns, [&](const std::string& name) {
      const auto groups_by_it = [&](const std::string& by) {
        return header[column_place(csv.file, header, by)] == name;
      };
      return std::any_of(out.by.begin(), out.by.end(), groups_by_it) || name == "from_s" ||
             name == "point";
    });
  if (out.columns.empty())
    refuse_table(csv.file, "has no column of numbers; name one with --column");
}

// As in "1.234".
bool may_have_thousands_point(std::string_view field) {
  if (field.starts_with('-')) field.remove_prefix(1);
  const std::size_t point = field.find('.');
  return point >= 1 && point <= 3 && field.size() == point + 4 && field.front() != '0' &&
         field.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool uses_decimal_commas(const CsvTable& csv) {
  for (std::size_t row = 0; csv.table.decimal_comma() && row < csv.table.size(); ++row)
    for (const std::string& field : csv.fields(row))
      if (field.find(',') != std::string::npos &&
          csv.quantity(field).kind == Quantity::Kind::number)
        return true;
  return false;
}

Grouped group_csv(const CsvTable& csv, const Wanted& wanted) {
  if (wanted.window) refuse_table(csv.file, "has no operations; --window is for a run's history");
  Grouped out;
  choose_columns(csv, wanted, out);
  std::vector<std::size_t> by, columns;
  const Texts& header = csv.header();
  for (const auto& name : out.by) by.push_back(column_place(csv.file, header, name));
  for (const auto& name : out.columns) columns.push_back(column_place(csv.file, header, name));
  const auto place_of = [&](const char* name) {
    return static_cast<std::size_t>(find_column(header, name) - header.begin());
  };
  const std::size_t verdict = place_of("verdict"), bounds = place_of(lower_bounds_column);
  const bool decimal_commas = uses_decimal_commas(csv);
  Groups groups(columns.size());
  for (std::size_t row = 0; row < csv.table.size(); ++row) {
    const Texts fields = csv.fields(row);
    Texts key;
    for (const std::size_t place : by) key.push_back(fields[place]);
    Group& group = groups.at(key);
    const bool has_bounds = bounds < fields.size() && !fields[bounds].empty();
    if (has_bounds) group.lower_bounds.resize(columns.size());
    for (std::size_t c = 0; c < columns.size(); ++c) {
      const std::string& field = fields[columns[c]];
      if (decimal_commas && may_have_thousands_point(field))
        refuse_table(csv.file, fmt::format("line {}: {}: '{}' is ambiguous in a table with decimal "
                                           "commas; save the numbers without thousands separators",
                                           csv.table.line(row), out.columns[c], field));
      const Quantity found = csv.quantity(field);
      if (found.kind == Quantity::Kind::text) csv.no_number(row, out.columns[c], field);
      if (found.kind != Quantity::Kind::number) continue;
      if (has_bounds && cell_lists(fields[bounds], header[columns[c]]))
        group.lower_bounds[c].push_back(group.samples[c].size());
      group.samples[c].push_back(found.value);
    }
    if (verdict == header.size()) continue;
    ++group.runs;
    group.not_passed += fields[verdict] != "pass";
    out.not_passed += fields[verdict] != "pass";
  }
  out.rows = csv.table.size();
  for (const std::string& note : csv.table.notes()) out.notes.push_back(csv.file + ": " + note);
  out.groups = groups.take();
  return out;
}

// The regions of c1, c2 and so on, in rotation.
Texts regions_of_clients(const fs::path& history) {
  const fs::path file = fs::path(history).replace_filename("manifest.json");
  const auto manifest = nlohmann::json::parse(std::ifstream(file), nullptr, false);
  const nlohmann::json::json_pointer place("/regions/clients");
  Texts regions;
  if (manifest.is_object() && manifest.contains(place)) {
    for (const auto& name : manifest[place])
      regions.push_back(name.is_string() ? name.get<std::string>() : name.dump());
  }
  if (regions.empty())
    refuse_table(history.string(),
                 "its clients have no regions; run a scenario that sets network.regions, or group "
                 "by client");
  return regions;
}

std::string key_in(const HistoryOperation& operation, const std::string& name,
                   const Texts& regions) {
  if (name == "region")
    return regions[(operation.client.value() - client_base - 1) % regions.size()];
  return name == "verb"  ? operation.verb
         : name == "key" ? operation.key
                         : display_name(operation.client);
}

// How long an operation took, by when it was asked for; NaN: it has no good answer.
Reading reading_of(const HistoryOperation& operation) {
  const bool ok = operation.outcome == HistoryOperation::Outcome::ok;
  return {operation.invoked,
          ok ? (operation.returned - operation.invoked).milliseconds() : std::nan("")};
}

Group group_of(Texts key, std::vector<double> took) {
  const std::size_t asked = took.size();
  std::erase_if(took, [](double value) { return std::isnan(value); });
  const std::size_t unanswered = asked - took.size();
  return {std::move(key), {std::move(took)}, unanswered};
}

using Series = std::vector<std::pair<Texts, std::vector<Reading>>>;

Series series_by(const std::vector<HistoryOperation>& history, const Texts& by,
                 const fs::path& file) {
  const Texts regions = std::ranges::count(by, "region") > 0 ? regions_of_clients(file) : Texts();
  Series series;
  std::map<Texts, std::size_t> places;
  for (const HistoryOperation& operation : history) {
    Texts key;
    for (const auto& name : by) key.push_back(key_in(operation, name, regions));
    const auto [it, added] = places.try_emplace(key, series.size());
    if (added) series.emplace_back(key, std::vector<Reading>{});
    series[it->second].second.push_back(reading_of(operation));
  }
  return series;
}

Grouped group_history(const fs::path& file, const Wanted& wanted) {
  std::vector<HistoryOperation> history;
  try {
    history = read_history_ndjson(table_text(file));
  } catch (const HistoryRefused& refused) {
    refuse_table(file.string(), refused.what());
  }
  if (history.empty())
    refuse_table(file.string(), "has no operations; name another file, as metrics.csv beside it");
  Grouped out;
  out.by = wanted.by.value_or(wanted.window ? Texts{} : Texts{"verb"});
  for (auto& name : out.by) name = history_keys[column_place(file.string(), history_keys, name)];
  for (const auto& name : wanted.columns) column_place(file.string(), {latency}, name);
  out.columns = {latency};
  out.rows = history.size();
  out.of_operations = true;
  constexpr std::int64_t most = 100'000;
  for (const HistoryOperation& operation : history) {
    if (wanted.window && operation.invoked.ns() / wanted.window->ns() > most)
      refuse_table(file.string(),
                   fmt::format("more than {} windows; name a longer --window", most));
  }
  constexpr Duration whole_run(std::numeric_limits<std::int64_t>::max());
  for (const auto& [key, readings] : series_by(history, out.by, file)) {
    for (Window& window : in_windows(readings, wanted.window.value_or(whole_run))) {
      out.groups.push_back(group_of(key, std::move(window.values)));
      if (!wanted.window) continue;
      out.groups.back().key.push_back(fmt::format("{}", window.from.since_start().seconds()));
    }
  }
  if (wanted.window) out.by.push_back("from_s");
  return out;
}

// The rows of a run's history or metrics.csv have no verdict of their own.
void note_verdict_of_run(const fs::path& file, Grouped& out) {
  if (file.filename() != "history.ndjson" && file.filename() != "metrics.csv" &&
      file.filename() != "samples.csv")
    return;
  const fs::path path = fs::weakly_canonical(file).replace_filename("summary.json");
  const auto summary = nlohmann::json::parse(std::ifstream(path), nullptr, false);
  const auto verdict = summary.find("verdict");
  if (verdict != summary.end() && verdict->is_string() && *verdict != "pass")
    out.notes.push_back(fmt::format("{}: this run did not pass; its verdict is {}", out.result,
                                    verdict->get<std::string>()));
}

// The file of a folder that has what is wanted.
fs::path table_file(const fs::path& result, const Wanted& wanted) {
  if (!fs::is_directory(result)) return result;
  if (fs::exists(result / "runs.csv")) return result / "runs.csv";
  const bool of_history =
      wanted.window || wanted.columns.empty() || wanted.columns == Texts{latency};
  const fs::path file = result / (of_history ? "history.ndjson" : "metrics.csv");
  if (fs::exists(file)) return file;
  throw NoRun(fmt::format(
      "{}: holds no results; name a folder that lockstep sweep or lockstep run wrote{}",
      result.string(),
      fs::exists(sweep_meant(result) / "runs.incomplete.csv") ? ", or the runs.incomplete.csv in it"
                                                              : ""));
}

}  // namespace

Grouped group_result(const fs::path& result, const Wanted& wanted) {
  if (auto samples = group_samples(result, wanted)) {
    note_verdict_of_run(samples->file, *samples);
    return std::move(*samples);
  }
  const fs::path file = table_file(result, wanted);
  Grouped out = has_extension(file.string(), ".ndjson") ? group_history(file, wanted)
                                                        : group_csv(CsvTable(file), wanted);
  out.result = result.string();
  out.file = file.string();
  note_verdict_of_run(file, out);
  return out;
}

}  // namespace lockstep::sim
