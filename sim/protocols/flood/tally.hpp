// FloodTally: what became of each search and fetch, and the metrics that follow from it. The
// simulator and the harness of real nodes both report to it, so their metrics mean the same.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/protocols/flood/format.hpp"

namespace lockstep::sim {

struct Outcome;

// The longest time that one of these searches stays open, once it has begun.
[[nodiscard]] Duration longest_search(const flood::SearchConfig& config, const FloodSetup& setup);

class FloodTally {
 public:
  enum class SearchResult : std::uint8_t {
    open,
    lost,  // in a crash of its peer
    refused,
    nothing,
    true_source,   // at least one
    false_sources  // and no true one
  };
  struct Search {
    NodeId peer;
    Instant asked;
    SearchResult result = SearchResult::open;
    std::optional<Instant> first_true_hit = {};
    std::uint64_t messages = 0;  // queries and hits
    bool is_local = false;       // the peer has a file of that name itself
    bool can_succeed = false;    // the scenario gives a file of that name to some peer
  };

  // `setup` outlives this.
  FloodTally(const flood::Config& config, const FloodSetup& setup);

  // The declarations of the metrics, in the order of add_metrics().
  [[nodiscard]] static FigureSpecs metrics();

  // Returns the number of the search. The caller fills in the rest through search().
  [[nodiscard]] std::size_t search_asked(Instant now, NodeId peer, const std::string& text,
                                         bool is_here);
  [[nodiscard]] Search& search(std::size_t number) { return searches_.at(number); }

  // A fetch lasts until its file is whole on its peer, even if it takes a restart or a second
  // request. The calls after fetch_asked() concern all requests of that peer for that name.
  void fetch_asked(Instant now, NodeId peer, const std::string& title, bool is_here);
  void fetch_progressed(Instant now, NodeId peer, const std::string& title);
  void fetch_finished(Instant now, NodeId peer, const std::string& title);
  void fetch_failed(Instant now, NodeId peer, const std::string& title);
  void fetch_cancelled(NodeId peer, const std::string& title);
  void crashed(NodeId peer);

  void add_metrics(Instant end, Outcome& outcome) const;
  // Takes back `recovery_ms` and the checks of recovery if a fetch has given up after the last
  // fault or is stuck at the end, or if all searches since that fault have missed their files.
  void doubt_recovery(const Expect& expect, Instant calm_since, Instant end,
                      Outcome& outcome) const;

 private:
  enum class FetchState : std::uint8_t { open, interrupted, failed };
  struct Fetch {
    std::vector<Instant> asked;  // each request
    FetchState state = FetchState::open;
    Instant changed;  // the first request, or the latest progress or failure
  };
  using FetchKey = std::pair<NodeId, std::string>;

  [[nodiscard]] bool has_stuck_fetch(Instant calm_since, Instant end) const;
  [[nodiscard]] bool has_only_missed_since(Instant calm_since) const;
  void add_search_metrics(Instant end, Outcome& outcome) const;
  void add_fetch_metrics(Instant end, Outcome& outcome) const;
  void add_skipped_requests(Instant end, Outcome& outcome) const;

  const FloodSetup& setup_;
  Duration longest_search_;
  Duration patience_;  // for a fetch without progress
  std::set<std::string> placed_titles_;
  std::vector<Search> searches_;
  std::map<FetchKey, Fetch> unfinished_;
  std::vector<std::int64_t> fetch_times_ns_;
  std::uint64_t fetches_asked_ = 0;
};

}  // namespace lockstep::sim
