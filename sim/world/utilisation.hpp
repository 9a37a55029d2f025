// How busy the links, processors and disks of a simulated run were, how long work waited for them,
// and which of them limits the throughput.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::sim {

struct Outcome;
struct Scenario;

struct TimeWindow {
  Instant from;
  Instant to;  // >= from
};
// From the end of the warm-up until the end of `workload.window`, of the load or of the scenario.
[[nodiscard]] TimeWindow measured_window(const Scenario& scenario);

enum class Resource : std::uint8_t { link, processor, disk };
[[nodiscard]] std::string_view name_of(Resource kind);
// Whether the scenario's key `doubled` names this resource.
[[nodiscard]] bool is_doubled(const Scenario& scenario, Resource kind, std::string_view name);

// One link direction, processor or disk within the measured window. A job is a message, an event or
// a write.
struct ResourceUse {
  Resource kind = Resource::link;
  std::string name;
  double utilisation = 0;  // the share of the time for which it was busy, averaged over its cores
  // The part of `utilisation` that grows with the load. A sync takes all waiting records, so this
  // leaves out a disk's latency.
  double demand = 0;
  std::uint64_t jobs = 0;
  double mean_wait_ms = 0;
  double max_wait_ms = 0;
  double mean_queue = 0;  // the number of waiting jobs, by Little's law
  double mean_service_ms = 0;
  // The share of the successful operations that the resource's node completed, or its client made.
  double share_of_operations = 0;
  bool has_open_waits = false;  // the waits include some that had not ended with the run
};
// As in "link n1 out".
[[nodiscard]] std::string title_of(const ResourceUse& use);

// The clients' operations within the measured window.
struct MeasuredLoad {
  std::uint64_t offered = 0, succeeded = 0;
  double mean_latency_ms = 0;
  double think_ms = 0;
  bool is_open_loop = false;
};

struct Utilisation {
  TimeWindow window;
  std::vector<ResourceUse> resources;  // the busiest first
  bool omits_links = false;            // they have a bandwidth, but no queues
  MeasuredLoad load = {};

  // Null if there is no resource of this kind.
  [[nodiscard]] const ResourceUse* busiest(Resource kind) const;
};

struct Bottleneck {
  enum class State : std::uint8_t { saturated, unsaturated, unlimited };
  State state = State::unlimited;
  // If saturated, the resource on which throughput depends, or null if the run shows no such
  // resource. If unsaturated, the nearest to its limit.
  const ResourceUse* resource = nullptr;
  std::string text;                                // one line for the user
  std::vector<const ResourceUse*> saturated = {};  // the busiest first
};
[[nodiscard]] std::string_view name_of(Bottleneck::State state);
// The result points into `utilisation`.
[[nodiscard]] Bottleneck find_bottleneck(const Utilisation& utilisation);

// Adds the metrics of utilisation_figures_of(scenario). They have no value without `utilisation`.
void add_utilisation_figures(const Scenario& scenario, Outcome& outcome);

// Adds up what one resource does within a window.
class Meter {
 public:
  explicit Meter(TimeWindow window) : window_(window) {}

  // A job was ready at `arrived`, and held one core from `begins` to `ends`.
  void serve(Instant arrived, Instant begins, Instant ends) {
    count(begins, begins - arrived);
    work(begins, ends);
  }
  // A job is served at `at`, after it has waited.
  void count(Instant at, Duration wait) { count(at, 1, static_cast<double>(wait.ns()), wait); }
  void count(Instant at, std::uint64_t jobs, double total_wait_ns, Duration longest_wait) {
    if (at < window_.from || at > window_.to) return;
    jobs_ += jobs;
    total_wait_ns_ += total_wait_ns;
    longest_wait_ = std::max(longest_wait_, longest_wait);
  }
  // These jobs have waited since `since` or later, and still wait at the end of the run.
  void count_open(Instant since, std::uint64_t jobs, double total_wait_ns, Duration longest_wait) {
    if (since > window_.to) return;
    count(window_.to, jobs, total_wait_ns, longest_wait);
    has_open_waits_ = true;
  }
  void work(Instant begins, Instant ends) { working_ = working_ + within_window(begins, ends); }
  // The resource is busy, but would not be busy for longer under more load.
  void occupy(Instant begins, Instant ends) { occupied_ = occupied_ + within_window(begins, ends); }

  // `length` is the part of the window that the run has reached.
  [[nodiscard]] ResourceUse use(Duration length, std::uint32_t cores) const;

 private:
  [[nodiscard]] Duration within_window(Instant begins, Instant ends) const {
    return std::max(Duration(), std::min(ends, window_.to) - std::max(begins, window_.from));
  }

  TimeWindow window_;
  Duration working_, occupied_;
  std::uint64_t jobs_ = 0;
  double total_wait_ns_ = 0;  // an overloaded run can overflow 64 bits
  Duration longest_wait_;
  bool has_open_waits_ = false;
};

// The meters of one run.
class Meters {
 public:
  explicit Meters(TimeWindow window) : window_(window) {}

  // The reference stays valid. `owner` is the endpoint that has the resource, if there is one.
  Meter& add(Resource kind, std::string name, std::uint32_t cores = 1,
             std::optional<std::uint32_t> owner = std::nullopt);
  void count_offer(Instant now) {
    if (window_.from <= now && now <= window_.to) ++offered_;
  }
  // A message from the endpoint `node` has completed an operation of the endpoint `client`.
  void count_success(Instant invoked, Instant now, std::uint32_t client, std::uint32_t node);
  [[nodiscard]] TimeWindow window() const { return window_; }
  // A run that ends early shortens the window.
  [[nodiscard]] Utilisation read(Instant ended) const;

 private:
  struct Entry {
    Resource kind;
    std::string name;
    std::uint32_t cores;
    Meter meter;
    std::optional<std::uint32_t> owner;
  };

  TimeWindow window_;
  std::deque<Entry> entries_;
  std::uint64_t offered_ = 0, succeeded_ = 0;
  double total_latency_ms_ = 0;
  std::vector<std::uint64_t> successes_;  // by endpoint
};

}  // namespace lockstep::sim
