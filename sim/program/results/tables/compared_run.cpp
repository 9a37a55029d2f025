#include "sim/program/results/tables/compared_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <sstream>
#include <utility>

#include "sim/base/stats/quantiles.hpp"
#include "sim/world/trace/history_reader.hpp"
#include "sim/world/trace/stored_texts.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

std::ifstream opened(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in || fs::is_directory(file))
    throw NoRun(
        fmt::format("{}: cannot be read; name a folder that lockstep run wrote", file.string()));
  return in;
}

[[noreturn]] void broken(const fs::path& file, std::size_t line, const std::string& what) {
  throw BrokenRun(fmt::format("{}:{}: {}; run the scenario again", file.string(), line, what));
}

json read_json(const fs::path& file) {
  std::ifstream in = opened(file);
  json value = json::parse(in, nullptr, false);
  if (!value.is_object()) broken(file, 1, "not a JSON object");
  return value;
}

// Calls `take` with the object of each line. What misses a member, or has it wrong, is reported
// with its line.
void read_lines(const fs::path& file, const std::function<void(const json&)>& take) {
  std::ifstream in = opened(file);
  std::string text;
  for (std::size_t line = 1; std::getline(in, text); ++line) {
    const json value = json::parse(text, nullptr, false);
    if (!value.is_object()) broken(file, line, "not a JSON object");
    try {
      take(value);
    } catch (const json::exception& error) {
      broken(file, line, error.what());
    }
  }
}

using History = std::vector<HistoryOperation>;

History read_operations(const fs::path& file) {
  std::ifstream in = opened(file);
  std::ostringstream text;
  if (in.peek() != EOF) text << in.rdbuf();
  try {
    return read_history_ndjson(text.str());
  } catch (const HistoryRefused& refused) {
    throw BrokenRun(fmt::format("{}: {}; run the scenario again", file.string(), refused.what()));
  }
}

bool ended_ok(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::ok;
}

// The first of its kind after that instant: an operation from its request, or an election.
std::optional<Duration> recovery_after(Instant fault, const History& history,
                                       const std::vector<Instant>& elections) {
  std::optional<Duration> least;
  const auto ended = [&](Instant at) {
    if (!least || at - fault < *least) least = at - fault;
  };
  for (const HistoryOperation& operation : history) {
    if (ended_ok(operation) && operation.invoked >= fault) ended(operation.returned);
  }
  if (!history.empty()) return least;
  for (const Instant at : elections) {
    if (at >= fault) ended(at);
  }
  return least;
}

bool leads(const std::string& role) { return role == "leader" || role == "coordinator"; }

// Orders to act are a load, and disturb nobody.
bool disturbs(const json& fault) {
  if (fault.at("kind") == "tell") return leading_name(fault.value("text", "")) != "act";
  return fault.at("kind") != "skipped";
}

std::vector<ComparedRun::Disturbance> read_disturbances(const fs::path& file,
                                                        const History& history) {
  std::vector<ComparedRun::Disturbance> list;
  std::vector<Instant> elections;
  std::map<std::string, std::string> roles;  // by node
  read_lines(file, [&](const json& line) {
    const Instant at(line.at("t").get<std::int64_t>());
    if (line.at("type") == "step") {
      std::string& role = roles[line.value("node", "")];
      const std::string before = std::exchange(role, line.value("role", ""));
      if (leads(role) && before != role) elections.push_back(at);
    }
    if (line.at("type") != "fault" || !disturbs(line)) return;
    list.push_back({at, line.at("kind").get<std::string>(), line.value("text", ""), {}});
    if (list.back().kind == "crash") {
      for (const auto& node : line.value("nodes", json::array())) roles.erase(node);
    }
  });
  for (auto& fault : list) fault.recovery = recovery_after(fault.at, history, elections);
  return list;
}

std::map<std::string, ComparedRun::Latencies> latencies_of(const History& history) {
  std::map<std::string, std::vector<std::int64_t>> samples;
  for (const HistoryOperation& operation : history) {
    if (!ended_ok(operation)) continue;
    const std::int64_t took = (operation.returned - operation.invoked).ns();
    samples[operation.verb].push_back(took);
    samples["all"].push_back(took);
  }
  std::map<std::string, ComparedRun::Latencies> latencies;
  for (auto& [verb, list] : samples) {
    std::sort(list.begin(), list.end());
    const auto ms = [&values = list](double q) { return quantile_of_sorted(values, q) / 1e6; };
    latencies[verb] = {list.size(), ms(0.5), ms(0.9), ms(0.99)};
  }
  return latencies;
}

}  // namespace

ComparedRun load_compared_run(const fs::path& folder) {
  const json manifest = read_json(folder / "manifest.json");
  const json summary = read_json(folder / "summary.json");
  ComparedRun run;
  try {
    run.folder = folder.string();
    run.world = manifest.at("fabric").get<std::string>();
    run.title = summary.at("title").get<std::string>();
    run.verdict = summary.at("verdict").get<std::string>();
    run.seed = summary.at("seed").get<std::uint64_t>();
    run.ended = Instant(summary.at("ended_ns").get<std::int64_t>());
    run.figures = summary.at("figures");
    run.lower_bounds = summary.value("lower_bounds", std::vector<std::string>());
  } catch (const json::exception& error) {
    broken(folder / "summary.json", 1, error.what());
  }
  const History history = read_operations(folder / "history.ndjson");
  run.disturbances = read_disturbances(folder / "trace.ndjson", history);
  run.has_clients = !history.empty();
  run.latencies = latencies_of(history);
  for (const HistoryOperation& operation : history) run.verbs.insert(operation.verb);
  run.served = served_share(history, run.ended);
  // The run knew its timeouts, and whether it ended in an outage.
  if (summary.contains("lower_bounds") && run.figures.value("availability", json()).is_number())
    run.served = {run.figures.value("success_share", run.served.operations),
                  run.figures["availability"].get<double>()};
  return run;
}

}  // namespace lockstep::sim
