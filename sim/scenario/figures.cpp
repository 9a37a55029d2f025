#include "sim/scenario/figures.hpp"

#include <algorithm>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/window_figures.hpp"

namespace lockstep::sim {

std::string_view name_of(FigureKind kind) {
  constexpr std::string_view names[] = {"count", "bytes", "duration", "instant",
                                        "share", "rate",  "number"};
  return names[static_cast<std::size_t>(kind)];
}

std::string_view unit_of(FigureKind kind) {
  constexpr std::string_view units[] = {"", "B", "ms", "ms", "", "/s", ""};
  return units[static_cast<std::size_t>(kind)];
}

const FigureSpecs& world_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"messages_sent", count,
       "Messages sent by nodes and clients, including heartbeats and messages that were lost"},
      {"messages_delivered", count, "Messages received by a node or client, including duplicates"},
      {"messages_lost", count,
       "Messages lost at random, on a cut link, or at a node that was down or had no buffer space"},
      {"messages_duplicated", count, "Messages that the network duplicated"},
      {"bytes_sent", bytes,
       "Encoded size of all messages sent; 0 if `network.wire` is off and no bandwidth is limited"},
      {"recovery_ms", duration,
       "Time from the last start or end of a fault (without faults, from the start of the run) to "
       "the first successful response to a later request or, if there are no requests, until the "
       "cluster serves, its nodes agree, and they have made the progress that a Byzantine protocol "
       "declares; no value if neither happens, or if the run ends in an outage"}};
  return figures;
}

const FigureSpecs& client_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"operations_ok", count, "Operations that succeeded, however late"},
      {"operations_failed", count, "Operations that are known to have had no effect"},
      {"operations_unknown", count,
       "Operations that the client abandoned or that were still pending at the end"},
      {"throughput_per_s", rate, "`operations_ok` divided by the duration of the run"},
      {"latency_p50_ms", duration,
       "Median time from request to response of successful and overdue operations"},
      {"latency_p90_ms", duration,
       "90th percentile of the latency of successful and overdue operations"},
      {"latency_p99_ms", duration,
       "99th percentile of the latency of successful and overdue operations"},
      {"latency_max_ms", duration, "Latency of the slowest successful or overdue operation"},
      {"availability", share,
       "Fraction of the clients' time in which they were served. Each operation covers the time "
       "until its client's next operation, and counts as served if it succeeded within "
       "`workload.timeout`"},
      {"success_share", share, "Fraction of the finished and overdue operations that succeeded"},
      {"latency_p999_ms", duration,
       "99.9th percentile of the latency of successful and overdue operations"}};
  return figures;
}

const FigureSpecs& window_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"window_operations_ok", count, "Operations that succeeded in the measured window"},
      {"window_operations_not_ok", count,
       "Operations that failed or were abandoned in the window, or were overdue from its end on"},
      {"window_offered_per_s", rate,
       "Operations that started in the window, divided by its length"},
      {"window_throughput_per_s", rate,
       "`window_operations_ok` divided by the length of the window"},
      {"window_latency_mean_ms", duration,
       "Mean latency of the operations that succeeded in the window, including the wait at the "
       "client"},
      {"window_latency_p50_ms", duration, "Median of the latencies in the window"},
      {"window_latency_p90_ms", duration, "90th percentile of the latencies in the window"},
      {"window_latency_p99_ms", duration, "99th percentile of the latencies in the window"},
      {"window_latency_p999_ms", duration, "99.9th percentile of the latencies in the window"}};
  return figures;
}

const FigureSpecs& leader_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"failover_ms", duration,
       "Longest time from the loss of the leader, by a crash, a pause, a step-down or the loss of "
       "its quorum, until a leader was elected; no value if no leader was replaced or is missing "
       "at the end"},
      {"leaderless_ms", duration,
       "Total time without a running leader that reaches its quorum, including the start of the "
       "run"}};
  return figures;
}

FigureSpecs figures_of(const Scenario& scenario) {
  FigureSpecs figures = world_figures();
  if (scenario.format == nullptr) return figures;
  add_missing(figures, scenario.format->figures);
  if (scenario.workload.clients > 0) add_missing(figures, client_figures());
  if (scenario.workload.clients > 0 && scenario.workload.window)
    add_missing(figures, window_figures());
  if (has_role(*scenario.format, "leader")) add_missing(figures, leader_figures());
  add_missing(figures, utilisation_figures_of(scenario));
  for (const FigureSpec& own : scenario.format->figures) {
    if (!own.same_as.empty()) figures.push_back({own.same_as, own.kind, own.meaning});
  }
  return figures;
}

void add_missing(FigureSpecs& figures, const FigureSpecs& more) {
  for (const FigureSpec& figure : more) {
    const auto is_it = [&](const FigureSpec& known) { return known.name == figure.name; };
    if (std::none_of(figures.begin(), figures.end(), is_it)) figures.push_back(figure);
  }
}

Json figures_json(const FigureSpecs& figures) {
  Json all = Json::object();
  for (const FigureSpec& figure : figures) {
    Json& one = all[std::string(figure.name)];
    one["kind"] = name_of(figure.kind);
    one["unit"] = unit_of(figure.kind);
    one["meaning"] = figure.meaning;
    if (!figure.same_as.empty()) one["same_as"] = figure.same_as;
  }
  return all;
}

}  // namespace lockstep::sim
