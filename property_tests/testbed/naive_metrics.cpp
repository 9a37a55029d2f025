#include "property_tests/testbed/naive_metrics.hpp"

#include <algorithm>
#include <fstream>
#include <set>
#include <vector>

namespace lockstep::properties::testbed {
namespace {

constexpr double attempt_timeout_ms = 500, timeout_ms = 5000;  // the defaults

std::vector<Json> read_lines(const std::filesystem::path& path) {
  std::vector<Json> lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(Json::parse(line));
  return lines;
}

double ms_of(const Json& line) { return line.at("t").get<double>() / 1e6; }

class TracedCluster {
 public:
  TracedCluster(std::string quorum, int nodes) : quorum_(std::move(quorum)) {
    for (int n = 1; n <= nodes; ++n) nodes_["n" + std::to_string(n)];
  }

  void read(const Json& line) {
    if (line.at("type") == "fault") return read_fault(line);
    const auto found = nodes_.find(line.value("node", ""));
    if (line.at("type") != "step" || found == nodes_.end()) return;
    Node& node = found->second;
    const bool leads = line.at("role") == "leader" || line.at("role") == "coordinator";
    elections += leads && !node.leads ? 1 : 0;
    node.is_up = true;
    node.leads = leads;
    node.term = line.value("term", 0);
    if (leads) newest_term_ = std::max(newest_term_, node.term);
  }

  [[nodiscard]] bool has_leader() const {
    std::size_t most = 0;
    for (const auto& [name, node] : nodes_) most = std::max(most, reach_of(name));
    const std::size_t needed = quorum_ == "majority"    ? nodes_.size() / 2 + 1
                               : quorum_ == "byzantine" ? 2 * nodes_.size() / 3 + 1
                                                        : std::max<std::size_t>(most, 1);
    return std::ranges::any_of(nodes_, [&](const auto& one) {
      const bool is_newest = quorum_ == "none" || one.second.term == newest_term_;
      return one.second.leads && is_newest && reach_of(one.first) >= needed;
    });
  }
  [[nodiscard]] bool has_running_leader() const {
    return std::ranges::any_of(
        nodes_, [&](const auto& one) { return one.second.leads && reach_of(one.first) > 0; });
  }
  [[nodiscard]] bool is_dead() const {
    return std::ranges::none_of(nodes_, [&](const auto& one) { return reach_of(one.first) > 0; });
  }

  int elections = 0;
  double last_fault_ms = 0;

 private:
  struct Node {
    bool is_up = false, is_paused = false, leads = false;
    int term = 0;
  };

  void read_fault(const Json& line) {
    const Json& kind = line.at("kind");
    if (kind == "skipped") return;
    last_fault_ms = ms_of(line);
    if (kind == "partition" || kind == "heal") cut_ = member(line, "cut");
    for (const Json& name : member(line, "nodes")) {
      Node& node = nodes_.at(name.get<std::string>());
      if (kind == "crash") node = {};
      if (kind == "pause" || kind == "resume") node.is_paused = kind == "pause";
    }
  }
  [[nodiscard]] std::size_t reach_of(const std::string& name) const {
    const auto runs = [](const Node& node) { return node.is_up && !node.is_paused; };
    if (!runs(nodes_.at(name))) return 0;
    return static_cast<std::size_t>(std::ranges::count_if(nodes_, [&](const auto& other) {
      const Json link = Json::array({name, other.first});
      return runs(other.second) && std::find(cut_.begin(), cut_.end(), link) == cut_.end();
    }));
  }

  std::string quorum_;
  std::map<std::string, Node> nodes_;
  Json cut_;
  int newest_term_ = 0;
};

struct Gap {
  double from = 0, to = 0;
  bool ends_with_election = false;
};

struct Operation {
  std::string client, verb, outcome = "pending";
  double invoked = 0, returned = 0;
};

std::vector<Operation> read_operations(const std::filesystem::path& path) {
  std::map<int, Operation> by_id;
  for (const Json& line : read_lines(path)) {
    Operation& one = by_id[line.at("id").get<int>()];
    if (line.at("event") == "invoke") {
      one = {.client = line.at("client").get<std::string>(),
             .verb = line.at("verb").get<std::string>(),
             .invoked = ms_of(line)};
    } else if (!line.at("t").is_null()) {
      one.outcome = line.at("event").get<std::string>();
      one.returned = ms_of(line);
    } else if (line.contains("reason")) {  // the client has abandoned it
      one.outcome = "unknown";
      one.returned = one.invoked + timeout_ms;
    }
  }
  std::vector<Operation> operations;
  for (const auto& [id, one] : by_id) operations.push_back(one);
  return operations;
}

// As docs/reference/metrics.md defines them. REQUIRES: `latencies` is sorted and not empty.
void mark_overdue(std::vector<Operation>& operations, const std::vector<double>& latencies,
                  bool is_down, double end_ms) {
  const double usual = std::max(attempt_timeout_ms, 2 * latencies[(latencies.size() - 1) * 9 / 10]);
  const bool is_stalled = std::ranges::none_of(operations, [&](const Operation& one) {
    return one.outcome == "ok" && end_ms - one.returned <= usual;
  });
  const double patience = is_stalled ? std::min(usual, 2 * latencies.back()) : 2 * latencies.back();
  for (Operation& one : operations) {
    if (one.outcome != "pending") continue;
    double succeeded = -1, timed_out = -1;
    for (const Operation& other : operations) {
      if (other.client != one.client) continue;
      if (other.outcome == "ok") {
        succeeded = std::max(succeeded, other.returned);
      } else if (other.returned - other.invoked >= attempt_timeout_ms - 1e-6) {
        timed_out = std::max(timed_out, other.returned);
      }
    }
    if (is_down || end_ms - one.invoked > patience || timed_out > succeeded)
      one.outcome = "overdue";
  }
}

void add_client_metrics(std::vector<Operation> operations, double down_since, double end_ms,
                        std::map<std::string, NaiveMetric>& metrics) {
  std::vector<double> latencies;
  for (const Operation& one : operations) {
    if (one.outcome == "ok") latencies.push_back(one.returned - one.invoked);
  }
  if (latencies.empty()) return;
  std::ranges::sort(latencies);
  mark_overdue(operations, latencies, down_since < end_ms, end_ms);
  NaiveMetric& slowest = metrics["latency_max_ms"] = {latencies.back()};
  double counted = 0, time = 0, served = 0;
  for (auto one = operations.begin(); one != operations.end(); ++one) {
    if (one->outcome == "pending") continue;
    if (one->outcome == "overdue")
      slowest = {std::max(slowest.value.value_or(0), end_ms - one->invoked), true};
    const auto succeeds_later = [&](std::string Operation::*key) {
      return std::any_of(one, operations.end(), [&](const Operation& any) {
        return any.*key == (*one).*key && any.outcome == "ok";
      });
    };
    const bool is_served_later =
        succeeds_later(&Operation::client) && succeeds_later(&Operation::verb);
    if (const double wait = one->returned - one->invoked;
        !is_served_later && wait >= attempt_timeout_ms - 1e-6)
      slowest = {std::max(slowest.value.value_or(0), wait), true};
    const auto next = std::find_if(one + 1, operations.end(),
                                   [&](const Operation& any) { return any.client == one->client; });
    const double until = next == operations.end() ? end_ms : next->invoked;
    counted += 1;
    time += until - one->invoked;
    if (one->outcome != "ok") continue;
    served += (one->returned <= down_since ? std::min(until, down_since) : until) - one->invoked;
  }
  metrics["availability"] = {served / time};
  metrics["success_share"] = {static_cast<double>(latencies.size()) / counted};
}

void add_leader_metrics(const std::vector<Gap>& gaps, bool is_open, NaiveMetrics& metrics) {
  NaiveMetric failover;
  double total = 0;
  for (const Gap& gap : gaps) {
    const double length = gap.to - gap.from;
    total += length;
    if (&gap == &gaps.front()) continue;
    if (gap.ends_with_election || (is_open && &gap == &gaps.back()))
      failover = {std::max(failover.value.value_or(0), length), is_open};
  }
  metrics.exact["failover_ms"] = failover;
  metrics.exact["leaderless_ms"] = {total, is_open};
}

}  // namespace

NaiveMetrics naive_metrics(const std::filesystem::path& run, const Json& protocol, int nodes,
                           double end_ms) {
  TracedCluster cluster(protocol.at("quorum").get<std::string>(), nodes);
  const std::vector<Json> trace = read_lines(run / "trace.ndjson");
  std::vector<Gap> gaps(1);
  bool is_open = true;
  int elections = 0;  // when there last was a leader
  NaiveMetrics metrics;
  std::optional<double> led_until;
  for (auto line = trace.begin(); line != trace.end(); ++line) {
    cluster.read(*line);
    if (line + 1 != trace.end() && (line + 1)->at("t") == line->at("t")) continue;
    const bool has_leader = cluster.has_leader();
    if (!has_leader && !is_open) gaps.push_back({.from = ms_of(*line)});
    if (has_leader && is_open)
      gaps.back() = {gaps.back().from, ms_of(*line), cluster.elections > elections};
    if (has_leader) elections = cluster.elections;
    is_open = !has_leader;
    const double next = line + 1 == trace.end() ? end_ms : ms_of(*(line + 1));
    if (cluster.has_running_leader()) led_until = next;
    metrics.longest_leaderless_ms =
        std::max(metrics.longest_leaderless_ms, next - led_until.value_or(next));
  }
  if (is_open) gaps.back().to = end_ms;

  if (protocol.value("leaders", true)) add_leader_metrics(gaps, is_open, metrics);
  if (cluster.is_dead()) metrics.exact["recovery_ms"] = {};
  const std::vector<Operation> operations = read_operations(run / "history.ndjson");
  if (operations.empty()) return metrics;
  add_client_metrics(operations, is_open ? gaps.back().from : end_ms, end_ms, metrics.exact);
  NaiveMetric& recovery = metrics.exact["recovery_ms"];
  for (const Operation& one : operations) {
    if (one.outcome != "ok" || one.invoked < cluster.last_fault_ms) continue;
    const double waited = one.returned - cluster.last_fault_ms;
    recovery.value = std::min(recovery.value.value_or(waited), waited);
  }
  return metrics;
}

}  // namespace lockstep::properties::testbed
