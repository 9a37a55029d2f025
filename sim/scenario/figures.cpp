#include "sim/scenario/figures.hpp"

#include <algorithm>

#include "sim/scenario/formats.hpp"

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
      {"messages_sent", count, "by nodes and clients, heartbeats and lost ones included"},
      {"messages_delivered", count, "that a node or client received, second copies included"},
      {"messages_lost", count, "by chance, at a cut, or at a node that was down or had no room"},
      {"messages_duplicated", count, "of which a second copy travelled"},
      {"bytes_sent", bytes,
       "of all messages as encoded; 0 where `network.wire` is off and no bandwidth is limited"},
      {"recovery_ms", duration,
       "from when the last fault struck or ended (without any: from the start) to the first good "
       "answer to what was asked since, or, where nobody asks, until the nodes agree; none without "
       "either"}};
  return figures;
}

const FigureSpecs& client_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"operations_ok", count, "that got their answer, however late"},
      {"operations_failed", count, "that are known to have had no effect"},
      {"operations_unknown", count, "that were given up, or open at the end"},
      {"throughput_per_s", rate, "`operations_ok` over the length of the whole run"},
      {"latency_p50_ms", duration,
       "median from the request to the answer, of operations that ended ok"},
      {"latency_p90_ms", duration, "nine in ten operations that ended ok took no longer"},
      {"latency_p99_ms", duration, "99 in 100 operations that ended ok took no longer"},
      {"latency_max_ms", duration, "of the slowest operation that ended ok"},
      {"availability", share,
       "of the clients' time: an operation stands for the time until its client's next one, and "
       "counts if it ended ok, within `workload.timeout`"},
      {"success_share", share, "of the operations that ended: those that ended ok"}};
  return figures;
}

const FigureSpecs& leader_figures() {
  using enum FigureKind;
  static const FigureSpecs figures{
      {"failover_ms", duration,
       "the longest from when the only leader crashed or stepped down until somebody led; none "
       "where that never came about"},
      {"leaderless_ms", duration,
       "in which nobody took itself for the leader, summed over the run, its beginning included"}};
  return figures;
}

FigureSpecs figures_of(const Scenario& scenario) {
  FigureSpecs figures = world_figures();
  if (scenario.format == nullptr) return figures;
  add_missing(figures, scenario.format->figures);
  if (scenario.workload.clients > 0) add_missing(figures, client_figures());
  if (has_role(*scenario.format, "leader")) add_missing(figures, leader_figures());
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
