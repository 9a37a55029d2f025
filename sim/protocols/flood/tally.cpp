#include "sim/protocols/flood/tally.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "sim/world/outcome.hpp"
#include "sim/world/overdue.hpp"
#include "sim/world/serving.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind skipped_requests{"skipped_requests"};
constexpr RemarkKind no_files{"no_files"};

double mean_or_no_value(double sum, double count) { return count > 0 ? sum / count : std::nan(""); }

}  // namespace

Duration longest_search(const flood::SearchConfig& config, const FloodSetup& setup) {
  const bool rings = std::ranges::any_of(setup.orders, [](const FloodOrder& order) {
    const auto* search = std::get_if<flood::Search>(&order.request);
    return search != nullptr && search->strategy == flood::Strategy::ring;
  });
  const Duration all_rings = config.ring_wait * (config.max_ttl * (config.max_ttl + 1) / 2);
  return rings ? std::max(config.answers_within, all_rings) : config.answers_within;
}

FloodTally::FloodTally(const flood::Config& config, const FloodSetup& setup)
    : setup_(setup),
      longest_search_(longest_search(config.search, setup)),
      patience_(config.search.answers_within + config.transfer.retry +
                config.transfer.chunk_timeout) {
  for (const FloodFile& file : setup.files) {
    if (!file.on.empty()) placed_titles_.insert(file.title);
  }
}

FigureSpecs FloodTally::metrics() {
  using enum FigureKind;
  return {
      {"searches_asked", count, "Search requests that reached a running peer"},
      {"searches_refused", count, "Searches that their peer refused, because it had too many"},
      {"searches_answered_truly", count,
       "Searches whose answer names at least one peer that really has a matching file"},
      {"searches_answered_falsely", count, "Searches whose answer has sources, but no true one"},
      {"hit_rate", share,
       "Fraction of the searches that were answered truly, of those whose peer was running and "
       "lacked the file"},
      {"messages_per_search", number,
       "Mean number of query and hit messages of a search that was not refused"},
      {"first_true_hit_p50_ms", duration,
       "Median time from a search request to its first true hit, of the searches that got one"},
      {"first_true_hit_p90_ms", duration, "90th percentile of the time to the first true hit"},
      {"fetches_asked", count, "Fetch requests that reached a running peer"},
      {"fetches_unfinished", count,
       "Fetches that were not cancelled, and whose file had not arrived by the end of the run"},
      {"fetch_p50_ms", duration,
       "Median time from a fetch request to the whole file; unfinished fetches rank above all "
       "others"},
      {"fetch_p90_ms", duration, "90th percentile of the time to the whole file"},
      {"fetch_max_ms", duration, "Longest time to the whole file"},
      {"requests_skipped", count,
       "Searches and fetches that were due but did not reach their peer, because it was down or, "
       "for a fetch, had a full disk"}};
}

std::size_t FloodTally::search_asked(Instant now, NodeId peer, const std::string& text,
                                     bool is_here) {
  searches_.push_back({.peer = peer,
                       .asked = now,
                       .is_local = is_here,
                       .can_succeed = placed_titles_.contains(text)});
  return searches_.size() - 1;
}

void FloodTally::fetch_asked(Instant now, NodeId peer, const std::string& title, bool is_here) {
  ++fetches_asked_;
  if (is_here) return;
  Fetch& fetch = unfinished_[{peer, title}];
  if (fetch.asked.empty() || fetch.state != FetchState::open) fetch.changed = now;
  fetch.asked.push_back(now);
  fetch.state = FetchState::open;
}

void FloodTally::fetch_progressed(Instant now, NodeId peer, const std::string& title) {
  const auto fetch = unfinished_.find({peer, title});
  if (fetch == unfinished_.end()) return;
  fetch->second.state = FetchState::open;
  fetch->second.changed = now;
}

void FloodTally::fetch_finished(Instant now, NodeId peer, const std::string& title) {
  const auto fetch = unfinished_.extract({peer, title});
  if (!fetch) return;
  for (const Instant asked : fetch.mapped().asked) fetch_times_ns_.push_back((now - asked).ns());
}

void FloodTally::fetch_failed(Instant now, NodeId peer, const std::string& title) {
  const auto fetch = unfinished_.find({peer, title});
  if (fetch == unfinished_.end()) return;
  fetch->second.state = FetchState::failed;
  fetch->second.changed = now;
}

void FloodTally::fetch_cancelled(NodeId peer, const std::string& title) {
  const auto fetch = unfinished_.find({peer, title});
  if (fetch != unfinished_.end() && fetch->second.state == FetchState::open)
    unfinished_.erase(fetch);
}

void FloodTally::crashed(NodeId peer) {
  for (Search& search : searches_) {
    if (search.peer == peer && search.result == SearchResult::open)
      search.result = SearchResult::lost;
  }
  for (auto& [key, fetch] : unfinished_) {
    if (key.first == peer && fetch.state == FetchState::open) fetch.state = FetchState::interrupted;
  }
}

void FloodTally::add_metrics(Instant end, Outcome& outcome) const {
  add_search_metrics(end, outcome);
  add_fetch_metrics(end, outcome);
  add_skipped_requests(end, outcome);
  if (placed_titles_.empty() && std::ranges::any_of(setup_.orders, &FloodOrder::is_generated))
    outcome.remarks.add(no_files,
                        "no peer has a file at the start, so the workload tests no hit and no "
                        "transfer; raise workload.copies");
}

void FloodTally::add_search_metrics(Instant end, Outcome& outcome) const {
  const auto add_count = [&](const char* name, SearchResult result) {
    const auto count = std::ranges::count(searches_, result, &Search::result);
    outcome.figures.emplace_back(name, static_cast<double>(count));
  };
  outcome.figures.emplace_back("searches_asked", static_cast<double>(searches_.size()));
  add_count("searches_refused", SearchResult::refused);
  add_count("searches_answered_truly", SearchResult::true_source);
  add_count("searches_answered_falsely", SearchResult::false_sources);

  // A hit is answered sooner than a miss. Leaving out only the searches that the end of the run has
  // cut short would raise the hit rate, so all searches of that age are left out.
  const auto is_young = [&](const Search& search) { return end - search.asked <= longest_search_; };
  const bool is_cut_short = std::ranges::any_of(searches_, [&](const Search& search) {
    return search.result == SearchResult::open && is_young(search);
  });
  double asked = 0, begun = 0, hits = 0, messages = 0;
  std::vector<std::int64_t> times_ns;
  for (const Search& search : searches_) {
    if (search.is_local || (is_cut_short && is_young(search))) continue;
    ++asked;
    if (search.result != SearchResult::refused) ++begun;
    if (search.result == SearchResult::true_source) ++hits;
    messages += static_cast<double>(search.messages);
    if (search.first_true_hit) times_ns.push_back((*search.first_true_hit - search.asked).ns());
  }
  outcome.figures.emplace_back("hit_rate", mean_or_no_value(hits, asked));
  outcome.figures.emplace_back("messages_per_search", mean_or_no_value(messages, begun));
  const Latencies times(std::move(times_ns), {});
  times.add_quantile("first_true_hit_p50_ms", 0.5, outcome);
  times.add_quantile("first_true_hit_p90_ms", 0.9, outcome);
}

void FloodTally::add_fetch_metrics(Instant end, Outcome& outcome) const {
  std::vector<std::int64_t> waits_ns;
  for (const auto& [key, fetch] : unfinished_) {
    for (const Instant asked : fetch.asked) waits_ns.push_back((end - asked).ns());
  }
  outcome.figures.emplace_back("fetches_asked", static_cast<double>(fetches_asked_));
  outcome.figures.emplace_back("fetches_unfinished", static_cast<double>(waits_ns.size()));
  const Latencies times(fetch_times_ns_, std::move(waits_ns));
  times.add_quantile("fetch_p50_ms", 0.5, outcome);
  times.add_quantile("fetch_p90_ms", 0.9, outcome);
  times.add_quantile("fetch_max_ms", 1, outcome);
}

void FloodTally::add_skipped_requests(Instant end, Outcome& outcome) const {
  const std::uint64_t asked = searches_.size() + fetches_asked_;
  std::uint64_t due = 0;
  bool has_workload = false;
  for (const FloodOrder& order : setup_.orders) {
    if (order.at < end && !std::holds_alternative<flood::Unshare>(order.request)) ++due;
    has_workload = has_workload || order.is_generated;
  }
  const std::uint64_t skipped = due - std::min(due, asked);
  outcome.figures.emplace_back("requests_skipped", static_cast<double>(skipped));
  if (!has_workload || skipped * 3 <= due) return;
  outcome.remarks.add(skipped_requests,
                      fmt::format("{} of {} searches and fetches did not reach their peer, and the "
                                  "hit rate and the times leave them out; keep more peers running",
                                  skipped, due));
}

bool FloodTally::has_stuck_fetch(Instant calm_since, Instant end) const {
  return std::ranges::any_of(unfinished_, [&](const auto& entry) {
    const Fetch& fetch = entry.second;
    if (fetch.state == FetchState::failed) return fetch.changed > calm_since;
    return fetch.state == FetchState::open &&
           (fetch.changed <= calm_since || end - fetch.changed > patience_);
  });
}

// Without a fault, a scripted search may be meant to miss, for example because of its hop limit.
bool FloodTally::has_only_missed_since(Instant calm_since) const {
  if (calm_since == Instant() && std::ranges::none_of(setup_.orders, &FloodOrder::is_generated))
    return false;
  bool has_missed = false;
  for (const Search& search : searches_) {
    if (search.asked <= calm_since || search.is_local || !search.can_succeed) continue;
    if (search.result == SearchResult::true_source) return false;
    has_missed = has_missed || search.result != SearchResult::open;
  }
  return has_missed;
}

void FloodTally::doubt_recovery(const Expect& expect, Instant calm_since, Instant end,
                                Outcome& outcome) const {
  const bool is_stuck = has_stuck_fetch(calm_since, end);
  if (!is_stuck && !has_only_missed_since(calm_since)) return;
  if (std::isnan(outcome.figure("recovery_ms"))) return;
  set_figure("recovery_ms", std::nan(""), outcome);
  // The file may be out of reach through no fault of the protocol, so this is no violation.
  const auto skip = [&](const char* check) {
    outcome.checks.skipped(
        check, is_stuck ? "a fetch never finished" : "no search found its file after the faults",
        "keep a copy of its file within reach, or make the run longer");
  };
  if (expect.recovers_within) skip("recovery");
  if (expect.claims.recovers_each_within) skip("expect.recovers_each_within");
}

}  // namespace lockstep::sim
