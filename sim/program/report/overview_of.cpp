#include "sim/program/report/overview_of.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "sim/base/file_extension.hpp"
#include "sim/program/report/chosen_columns.hpp"
#include "sim/program/report/outline.hpp"
#include "sim/program/report/result_files.hpp"
#include "sim/program/results/stamps.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/tables/result_remarks.hpp"
#include "sim/program/results/tables/rows.hpp"
#include "sim/report/report.hpp"
#include "sim/world/trace/history_reader.hpp"
#include "sim/world/trace/trace_reader.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;
using OrderedJson = nlohmann::ordered_json;

// A page of 50 runs stays below 5 MB: so many diagrams, each of the steps around what broke.
constexpr std::size_t most_diagrams = 8, most_figures = 24, largest_figure = 1u << 20;

// The runs of one scenario: their figures and latencies are told together.
struct Pool {
  Grouped figures, latencies;
  OrderedJson manifest;  // of the last one
};

// By their numbers, as claims.csv has them: "nodes = 5, protocol = raft".
std::map<std::string, std::string> points_in_words(const Grouped& runs) {
  std::vector<std::string> by = runs.by;
  by.emplace_back("point");
  std::map<std::string, std::string> points{{"", "together"}};
  for (const Group& group : group_result(runs.file, {{"run"}, by, {}}).groups) {
    for (std::size_t i = 0; i < runs.by.size(); ++i)
      points[group.key.back()] += fmt::format("{}{} = {}", i == 0 ? "" : ", ", by[i], group.key[i]);
  }
  return points;
}

void add_figures(Grouped& to, const OrderedJson& summary) {
  if (to.groups.empty()) to.groups.push_back({});
  Group& group = to.groups[0];
  ++group.runs;
  group.not_passed += member_text(summary, "verdict") != "pass";
  const OrderedJson figures = summary.value("figures", OrderedJson::object());
  const auto bounds = summary.value("lower_bounds", std::set<std::string>());
  for (const auto& [name, value] : figures.items()) {
    const auto at = std::find(to.columns.begin(), to.columns.end(), name);
    const auto place = static_cast<std::size_t>(at - to.columns.begin());
    if (at == to.columns.end()) {
      to.columns.push_back(name);
      group.samples.emplace_back();
      group.lower_bounds.emplace_back();
    }
    if (!value.is_number()) continue;
    if (bounds.contains(name)) group.lower_bounds[place].push_back(group.samples[place].size());
    group.samples[place].push_back(value.get<double>());
  }
}

// Removes the rows of the metrics that no run of a protocol has, such as those of the protocols
// that it is compared with. Returns a note that names these metrics.
std::string remove_absent_metrics(StatsTable& table) {
  const auto axis =
      static_cast<std::size_t>(std::ranges::find(table.by, "protocol") - table.by.begin());
  const auto protocol = [&](const StatsRow& row) {
    return axis < row.key.size() ? row.key[axis] : "";
  };
  std::set<std::pair<std::string, std::string>> present;
  for (const StatsRow& row : table.rows) {
    if (row.summary.n > 0) present.emplace(protocol(row), row.column);
  }
  std::map<std::string, std::set<std::string>> absent;
  std::erase_if(table.rows, [&](const StatsRow& row) {
    if (present.contains({protocol(row), row.column})) return false;
    absent[protocol(row)].insert(row.column);
    return true;
  });
  std::string note;
  for (const auto& [name, metrics] : absent)
    note += fmt::format("no run{} has a value of {}; ", name.empty() ? "" : " of " + name,
                        fmt::join(metrics, ", "));
  return note;
}

void add_groups(Grouped& to, Grouped from) {
  to.by = from.by;
  to.columns = from.columns;
  for (Group& group : from.groups) {
    const auto at = std::find_if(to.groups.begin(), to.groups.end(),
                                 [&](const Group& one) { return one.key == group.key; });
    if (at == to.groups.end()) {
      to.groups.push_back(std::move(group));
      continue;
    }
    auto& samples = at->samples[0];
    samples.insert(samples.end(), group.samples[0].begin(), group.samples[0].end());
    at->unanswered += group.unanswered;
  }
}

std::string diagram_of(const fs::path& folder, const OrderedJson& manifest,
                       const OrderedJson& summary) {
  std::vector<TraceLine> lines;
  std::vector<HistoryOperation> history;
  try {
    lines = read_trace_ndjson(part_of_result(folder / "trace.ndjson"));
    history = read_history_ndjson(part_of_result(folder / "history.ndjson"));
  } catch (const TraceRefused& refused) {
    throw BrokenRun(fmt::format("{}: {}", (folder / "trace.ndjson").string(), refused.what()));
  } catch (const HistoryRefused& refused) {
    throw BrokenRun(fmt::format("{}: {}", (folder / "history.ndjson").string(), refused.what()));
  }
  ReportInput input;
  input.manifest = nlohmann::json(manifest);
  input.summary = nlohmann::json(summary);
  if (input.summary["digest"].is_null()) input.summary.erase("digest");
  input.lines = &lines;
  input.history = &history;
  input.steps_total = manifest.value("steps_total", std::uint64_t{lines.size()});
  input.duration = Duration(summary.value("ended_ns", std::int64_t{0}));
  for (const TraceLine& line : lines) {
    const auto* const step = std::get_if<TracedStep>(&line);
    if (step == nullptr || step->node == nobody) continue;
    const std::uint32_t id = step->node.value();
    if (is_client(step->node))
      input.clients = std::max(input.clients, id - client_base);
    else
      input.nodes = std::max(input.nodes, id);
  }
  input.max_steps = 600;
  input.max_text = 48u << 10;
  input.max_operations = 200;
  return render_report(input);
}

class Collector {
 public:
  explicit Collector(const OverviewWanted& wanted) : wanted_(wanted), columns_(wanted.columns) {
    page_.verdict = "pass";
    page_.results.rows = {
        {"result", "scenario", "runs", "not passed", "verdict", "seed", "digest"}};
    page_.environment.rows = {{"lockstep", "commit", "compiler", "build", "fabric"}};
    page_.commands.rows = {{"result", "command", "digest"}};
  }

  void add(const fs::path& result) {
    if (has_extension(result.string(), ".svg")) return add_figure(result);
    if (has_extension(result.string(), ".json") && !fs::is_directory(result))
      return add_outline(read_outline(result));
    if (is_study_result(result)) return add_outline(outline_of_study(result));
    if (fs::exists(result / "experiment.json")) return add_experiment(result);
    if (fs::exists(result / "summary.json"))
      add_run(result);
    else if (fs::exists(result / "runs.csv"))
      add_sweep(result);
    else
      throw NoRun(
          fmt::format("{}: holds no results; name a folder that lockstep run, lockstep "
                      "sweep or lockstepctl experiment wrote, or a figure (.svg)",
                      result.string()));
    for (const fs::path& folder : {result, result / "figures"}) add_figures_in(folder);
    const fs::path sweep = sweep_meant(result);  // with figures of its own where `result` is a home
    if (!fs::equivalent(sweep, result))
      for (const fs::path& folder : {sweep, sweep / "figures"}) add_figures_in(folder);
  }

  Overview finish() {
    for (const std::string& title : order_) {
      Pool& pool = pools_[title];
      add_table(title + ": metrics of its runs", pool.figures, pool.manifest);
      add_table(title + ": latency", pool.latencies, pool.manifest);
    }
    columns_.require_found();
    remarks_.print();
    page_.remarks = remarks_.lines();
    const std::size_t count = page_.questions.size();
    if (page_.title.empty())
      page_.title = count == 1
                        ? page_.questions[0].title
                        : fmt::format("{} {}", count, wanted_.paper ? "experiments" : "scenarios");
    return std::move(page_);
  }

 private:
  void add_outline(const Outline& outline) {
    if (!outline.title.empty()) page_.title = outline.title;
    if (!outline.abstract.empty()) page_.abstract = outline.abstract;
    if (!outline.introduction.empty()) page_.introduction = outline.introduction;
    for (const Outline::Part& listed : outline.parts) {
      Overview::Part part{listed.title, listed.text};
      for (const auto& [file, results] : listed.figures) {
        const std::vector<std::size_t> shown = add_results(results, part);
        const std::size_t place = page_.figures.size();
        add_figure(file);
        if (place == page_.figures.size()) continue;
        page_.figures[place].set_ups = shown;
        part.figures.push_back(place);
      }
      add_results(listed.results, part);
      if (part.title.empty() && !part.set_ups.empty())
        part.title = page_.set_ups[part.set_ups[0]].question.title;
      page_.parts.push_back(std::move(part));
    }
  }

  // Returns their set-ups. A result that several figures show counts once.
  std::vector<std::size_t> add_results(const std::vector<fs::path>& results, Overview::Part& part) {
    std::vector<std::size_t> set_ups;
    for (const fs::path& result : results) {
      const fs::path known = fs::weakly_canonical(result);
      if (!set_up_of_.contains(known)) {
        if (fs::exists(result / "summary.json"))
          add_run(result);
        else if (fs::exists(result / "runs.csv"))
          add_sweep(result);
        else
          throw NoRun(
              fmt::format("{}: holds no run or sweep; correct the outline", result.string()));
      }
      set_ups.push_back(set_up_of_.at(known));
      if (std::ranges::count(part.set_ups, set_ups.back()) == 0)
        part.set_ups.push_back(set_ups.back());
    }
    return set_ups;
  }

  void add_set_up(const fs::path& folder, Overview::Question question, OrderedJson scenario,
                  std::size_t runs, std::size_t not_passed) {
    ask(question);
    scenario.erase("seed");
    const auto [at, is_new] =
        place_of_scenario_.emplace(question.title + scenario.dump(), page_.set_ups.size());
    if (is_new) page_.set_ups.push_back({std::move(question)});
    page_.set_ups[at->second].runs += runs;
    page_.set_ups[at->second].not_passed += not_passed;
    set_up_of_[fs::weakly_canonical(folder)] = at->second;
  }

  void add_run(const fs::path& folder) {
    const OrderedJson manifest = json_of_result(folder / "manifest.json");
    const OrderedJson summary = json_of_result(folder / "summary.json");
    // Runs of the two worlds are not told together.
    const bool real = member_text(manifest, "fabric") == "processes";
    page_.real_runs += real;
    const std::string title = member_text(summary, "title") + (real ? " (real nodes)" : "");
    const std::string verdict = member_text(summary, "verdict");
    const OrderedJson scenario = manifest.value("effective_scenario", OrderedJson::object());
    OrderedJson once = scenario;  // a single run ignores the sweep of its scenario
    once.erase("sweep");
    add_set_up(folder,
               {title, member_text(summary, "why"), member_text(summary, "source"),
                member_text(summary, "protocol"), (wanted_.paper ? once : scenario).dump(2)},
               once, 1, verdict == "pass" ? 0 : 1);
    page_.results.rows.push_back({folder.string(), title, "1", verdict == "pass" ? "0" : "1",
                                  verdict, member_text(summary, "seed"),
                                  member_text(summary, "digest")});
    judge(verdict);
    describe(folder, manifest);
    if (std::find(order_.begin(), order_.end(), title) == order_.end()) order_.push_back(title);
    const OrderedJson figures = summary.value("figures", OrderedJson::object());
    pools_[title].manifest = manifest;
    add_figures(pools_[title].figures, summary);
    remarks_.add(folder / "summary.json");
    const auto has_some = [&](const char* name) {
      return figures.contains(name) && figures[name].is_number() && figures[name] > 0;
    };
    if (has_some("operations_ok") || has_some("operations_failed") ||
        has_some("operations_unknown"))
      add_groups(pools_[title].latencies, group_result(folder / "history.ndjson", {}));
    add_broken(folder, manifest, summary);
  }

  void add_experiment(const fs::path& folder) {
    const OrderedJson told = json_of_result(folder / "experiment.json");
    const std::string title = member_text(told, "title"), verdict = member_text(told, "verdict");
    ask({title, member_text(told, "why"), "", member_text(told, "protocol"),
         member_text(told, "method")});
    page_.results.rows.push_back(
        {folder.string(), title, "1", verdict == "pass" ? "0" : "1", verdict, "", ""});
    ++page_.real_runs;
    judge(verdict);
    page_.commands.rows.push_back({folder.string(), member_text(told, "command"), ""});
    if (const auto flaws = told.at("flaws").get<std::vector<std::string>>(); !flaws.empty())
      page_.broken.push_back({folder.string(), flaws, ""});
    const std::string name = fs::path(member_text(told, "experiment")).filename().string();
    add_figure(folder / (name + ".svg"), member_text(told, "method"));
    if (!wanted_.paper)
      page_.tables.push_back({title, cells_of_result(folder / (name + ".csv")), ""});
  }

  void add_sweep(const fs::path& folder) {
    Grouped runs = group_result(folder / "runs.csv", {});
    for (const std::string& note : runs.notes) fmt::print(stderr, "{}\n", note);
    remarks_.add(folder / "runs.csv");
    fs::path named = fs::weakly_canonical(folder);
    if (begun_from(named.filename().string())) named = named.parent_path();
    const std::string name = named.filename().string();
    OrderedJson manifest = OrderedJson::object();
    if (fs::exists(folder / "manifest.json")) manifest = json_of_result(folder / "manifest.json");
    const OrderedJson scenario = manifest.value("effective_scenario", OrderedJson::object());
    const bool real = member_text(manifest, "fabric") == "processes";
    page_.real_runs += real ? runs.rows : 0;
    const std::string title = (scenario.contains("title") ? member_text(scenario, "title") : name) +
                              (real ? " (real nodes)" : "");
    add_set_up(folder,
               {title, member_text(scenario, "why"), member_text(scenario, "source"),
                protocols_of_sweep(runs, manifest), scenario.dump(2)},
               scenario, runs.rows, runs.not_passed);
    const bool held = add_claims(title, runs);
    std::string verdict = runs.not_passed == 0 && held ? "pass" : "violated";
    if (member_text(manifest, "verdict") == "undecided") verdict = "undecided";
    page_.results.rows.push_back({folder.string(), title, std::to_string(runs.rows),
                                  std::to_string(runs.not_passed), verdict,
                                  member_text(manifest, "seed"), ""});
    judge(verdict);
    if (!manifest.empty()) describe(folder, manifest);
    add_table(title + ": " + folder.string(), std::move(runs), manifest);
  }

  // Whether all of them hold.
  bool add_claims(const std::string& title, const Grouped& runs) {
    // In the home of a scenario's sweeps, runs.csv is a link to that of one of them.
    const fs::path file = fs::canonical(runs.file).replace_filename("claims.csv");
    if (!fs::exists(file)) return true;
    TextTable rows = cells_of_result(file);
    if (rows[0] != std::vector<std::string>{"claim", "point", "value", "holds"})
      throw BrokenRun(
          fmt::format("{}: its columns are not claim, point, value, holds; run the sweep again",
                      file.string()));
    const auto points = points_in_words(runs);
    std::size_t held = 0;
    for (std::size_t r = 1; r < rows.size(); ++r) {
      if (r == 1 || rows[r][0] != rows[r - 1][0]) page_.claims.push_back({rows[r][0]});
      const bool holds = rows[r][3] == "true";
      ++page_.claims.back().points;
      page_.claims.back().held += holds;
      held += holds;
      if (points.contains(rows[r][1])) rows[r][1] = points.at(rows[r][1]);
    }
    page_.judged.push_back(
        {title + ": assertions", rows, fmt::format("{} of {} hold", held, rows.size() - 1)});
    return held == rows.size() - 1;
  }

  void ask(Overview::Question question) {
    const bool asked =
        std::any_of(page_.questions.begin(), page_.questions.end(), [&](const auto& one) {
          return one.title == question.title && one.protocol == question.protocol;
        });
    if (!asked) page_.questions.push_back(std::move(question));
  }

  void judge(const std::string& verdict) {
    if (verdict == "violated" || (verdict != "pass" && page_.verdict == "pass"))
      page_.verdict = verdict;
  }

  void describe(const fs::path& folder, const OrderedJson& manifest) {
    std::vector<std::string> row;
    for (const char* name : {"lockstep", "commit", "compiler", "build_type", "fabric"})
      row.push_back(member_text(manifest, name));
    auto& rows = page_.environment.rows;
    if (std::find(rows.begin(), rows.end(), row) == rows.end()) rows.push_back(row);
    page_.commands.rows.push_back(
        {folder.string(), member_text(manifest, "command"), member_text(manifest, "digest")});
  }

  void add_broken(const fs::path& folder, const OrderedJson& manifest, const OrderedJson& summary) {
    Overview::Broken broken{folder.string(), {}, ""};
    for (const auto& one : summary.value("violations", OrderedJson::array()))
      broken.texts.push_back(fmt::format("{}: {} {}", member_text(one, "rule"),
                                         member_text(one, "node"), member_text(one, "text")));
    // A claim of the scenario that did not come true breaks no rule, and has its reason.
    if (broken.texts.empty() && member_text(summary, "verdict") != "pass")
      for (const auto& reason : summary.value("reasons", OrderedJson::array()))
        broken.texts.push_back(reason.is_string() ? reason.get<std::string>() : reason.dump());
    if (broken.texts.empty()) return;
    if (page_.broken.size() < most_diagrams) broken.page = diagram_of(folder, manifest, summary);
    page_.broken.push_back(std::move(broken));
  }

  void add_table(const std::string& caption, Grouped all, const OrderedJson& manifest) {
    if (wanted_.paper && wanted_.columns.empty()) return;
    const Grouped chosen = columns_.of(std::move(all), manifest);
    StatsTable table = stats_of({chosen}, wanted_.how);
    std::string note;
    if (wanted_.columns.empty() && !chosen.of_operations) note = remove_absent_metrics(table);
    // What one compares, the points of one figure, stands together.
    const auto place = [&](const StatsRow& row) {
      return std::find(chosen.columns.begin(), chosen.columns.end(), row.column);
    };
    std::stable_sort(table.rows.begin(), table.rows.end(),
                     [&](const StatsRow& a, const StatsRow& b) { return place(a) < place(b); });
    note += fmt::format("interval of the mean: bootstrap, {} resamples, seed {}",
                        wanted_.how.resamples, wanted_.how.seed);
    // Beside a figure's table, which may tell the like of a window of time, it says what it means.
    const OrderedJson known = manifest.value("figures", OrderedJson::object());
    for (const std::string& column : chosen.columns) {
      if (!wanted_.paper || !known.contains(column)) continue;
      const std::string unit = member_text(known[column], "unit");
      note += fmt::format("; {}{}: {}", column, unit.empty() ? "" : " (" + unit + ")",
                          member_text(known[column], "meaning"));
    }
    std::erase(note, '`');
    // A paper rounds all its tables alike, from as many digits as the CSV of a figure has.
    page_.tables.push_back({caption, text_table(table, wanted_.paper ? 10 : 6), note});
  }

  void add_figure(const fs::path& file, const std::string& method = "") {
    // A paper does not contain its figures, so it needs no limit.
    if (!wanted_.paper && page_.figures.size() >= most_figures) return;
    const std::string svg = part_of_result(file);
    if (!wanted_.paper && svg.size() > largest_figure) return;
    page_.figures.push_back({file.filename().string(), svg, {}, method});
    const fs::path numbers = fs::path(file).replace_extension(".csv");
    if (wanted_.paper && fs::exists(numbers))
      page_.figures.back().numbers.rows = cells_of_result(numbers);
  }

  void add_figures_in(const fs::path& folder) {
    if (!fs::is_directory(folder)) return;
    std::vector<fs::path> files;
    for (const auto& entry : fs::directory_iterator(folder))
      if (has_extension(entry.path().string(), ".svg")) files.push_back(entry.path());
    std::sort(files.begin(), files.end());
    for (const fs::path& file : files) add_figure(file);
  }

  OverviewWanted wanted_;
  ChosenColumns columns_;
  ResultRemarks remarks_;
  Overview page_;
  std::vector<std::string> order_;  // titles of scenarios with runs
  std::map<std::string, Pool> pools_;
  // Places in page_.set_ups.
  std::map<fs::path, std::size_t> set_up_of_;
  std::map<std::string, std::size_t> place_of_scenario_;
};

}  // namespace

Overview overview_of(const std::vector<std::string>& results, const OverviewWanted& wanted) {
  Collector collector(wanted);
  for (const std::string& result : results) {
    try {
      collector.add(result);
    } catch (const nlohmann::json::exception& error) {
      throw BrokenRun(fmt::format("{}: {}; run the scenario again", result, error.what()));
    }
  }
  return collector.finish();
}

}  // namespace lockstep::sim
