#include "sim/world/processor/scheduler.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/scenario/processors.hpp"
#include "sim/world/processor/signatures.hpp"
#include "sim/world/processor/trace_buffer.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim {
namespace {

// A scenario's costs are those on a platform's host of this speed.
constexpr double reference_flops = 1e9;

class CoreScheduler final : public ProcessorScheduler {
 public:
  CoreScheduler(RunState& run, Faultable& world, Driver& driver, TraceBuffer& trace, bool overlaps)
      : run_(run),
        world_(world),
        driver_(driver),
        trace_(trace),
        costs_(run.scenario.processors->costs),
        overlaps_(overlaps) {
    place_nodes(*run.scenario.processors);
    add_meters();
  }

  bool defers(std::uint32_t n, Slot slot) override {
    Node& node = nodes_[n];
    Host& host = hosts_[node.host];
    if (host.waiting.empty() && may_step(node) && next_start(node) == run_.now) return false;
    node.inbox.push_back({++arrivals_, slot, run_.now});
    if (node.inbox.size() > 1) return true;
    host.waiting.emplace(arrivals_, n);
    plan_wake_up(node.host);
    return true;
  }

  void begin_step() override { counts_ = signature_counts; }
  void end_step() override {
    counts_ = {signature_counts.signatures - counts_.signatures,
               signature_counts.verifications - counts_.verifications};
  }

  void charge(std::uint32_t n, const StepWork& work, std::unique_ptr<HeldOutput> output) override {
    Node& node = nodes_[n];
    node.done = std::max(node.done, reserve_cores(node, work));
    if (work.writes) node.writes_ready = node.done;
    if (!output) return;
    if (node.done == run_.now && node.held.empty()) return output->send();
    if (run_.options.listener) trace_.keep_open(run_.steps);
    node.held.push_back({node.done, run_.steps, std::move(output)});
    world_.at(node.done, [this, n] { release(n); });
  }

  Instant writes_ready(std::uint32_t n) const override {
    return std::max(run_.now, nodes_[n].writes_ready);
  }
  bool charges_bytes() const override { return costs_.byte_ps != 0; }

  void add_copy(std::uint32_t original) override {
    const std::size_t cores = hosts_[nodes_[original].host].free_at.size();
    nodes_.push_back({original, add_host(cores), nodes_[original].speed});
  }

  void crash(std::uint32_t n) override {
    Node& node = nodes_[n];
    if (!node.inbox.empty()) hosts_[node.host].waiting.erase({node.inbox.front().arrival, n});
    for (const Held& held : std::exchange(node.held, {})) {
      if (run_.options.listener) trace_.complete(held.step, {});
    }
    for (const Waiting& event : std::exchange(node.inbox, {})) driver_.discard(n, event.slot);
    node.paused = false;
    node.thread_free_at = node.done = node.writes_ready = run_.now;
  }

  void set_paused(std::uint32_t n, bool paused) override {
    nodes_[n].paused = paused;
    if (!paused) world_.at(run_.now, [this, n] { release(n); });
  }

  void slow_down(std::uint32_t n, Ratio speed) override {
    nodes_[n].slowdown = static_cast<double>(speed.numerator) / speed.denominator;
  }

  std::vector<Slot> waiting() const override {
    std::vector<Slot> slots;
    for (const Node& node : nodes_) {
      for (const Waiting& event : node.inbox) slots.push_back(event.slot);
    }
    return slots;
  }

 private:
  struct Waiting {
    std::uint64_t arrival = 0;  // counts the events of all nodes
    Slot slot = 0;
    Instant since;
  };
  struct Held {
    Instant until;
    std::uint64_t step = 0;
    std::unique_ptr<HeldOutput> output;
  };
  // Lists, because an empty deque allocates, and there may be a million nodes.
  struct Node {
    std::uint32_t endpoint = 0, host = 0;
    double speed = 1, slowdown = 1;
    double thread_speed = 1;  // a further factor for its serial work
    bool paused = false;
    Instant thread_free_at = {};  // the serial work of its steps is done
    Instant done = {};            // all work of its steps is done
    Instant writes_ready = {};
    Meter* thread = nullptr;  // of its serial work, if the host has several cores
    std::list<Waiting> inbox = {};
    std::list<Held> held = {};

    Node(std::uint32_t its_endpoint, std::uint32_t its_host, double its_speed)
        : endpoint(its_endpoint), host(its_host), speed(its_speed) {}
    Node(Node&&) noexcept = default;
  };
  struct Host {
    std::vector<Instant> free_at;  // by core
    // The nodes whose inbox is not empty, after the arrival of their oldest event.
    std::set<std::pair<std::uint64_t, std::uint32_t>> waiting = {};
    std::optional<Instant> wakes_at = {};
    Meter* meter = nullptr;  // null for the host of a second copy
    double speed = 1;        // a further factor for its nodes
  };

  std::uint32_t add_host(std::size_t cores) {
    hosts_.push_back({std::vector<Instant>(cores)});
    return static_cast<std::uint32_t>(hosts_.size() - 1);
  }

  void place_nodes(const Processors& processors) {
    std::map<std::uint32_t, std::uint32_t> host_of_place;
    for (std::uint32_t n = 0; n < run_.endpoints.nodes; ++n) {
      const std::optional<PlatformHost> platform = run_.fabric.host_of(n);
      const std::uint32_t place =
          platform ? platform->first_endpoint : n % processors.hosts.value_or(n + 1);
      const auto [host, is_new] = host_of_place.try_emplace(place);
      const std::uint32_t usual = platform ? std::min(platform->cores, max_cores) : 1;
      if (is_new) host->second = add_host(processors.cores.value_or(usual));
      Node& node = nodes_.emplace_back(n, host->second, processors.speed);
      const auto own = processors.servers.find(run_.id(n));
      if (own == processors.servers.end()) continue;
      node.speed = own->second.speed.value_or(node.speed);
      if (const auto cores = own->second.cores) hosts_[node.host].free_at.resize(*cores);
    }
  }

  // A host is named after its first node.
  void add_meters() {
    std::vector<std::uint32_t> nodes_on(hosts_.size());
    for (const Node& node : nodes_) ++nodes_on[node.host];
    for (Node& node : nodes_) {
      Host& host = hosts_[node.host];
      const auto cores = static_cast<std::uint32_t>(host.free_at.size());
      const std::uint32_t number = node.endpoint + 1, others = nodes_on[node.host] - 1;
      if (host.meter == nullptr) {
        const std::string sharing = others == 0 ? "" : fmt::format(" and {} more", others);
        const std::string name = fmt::format("n{}{}", number, sharing);
        host.meter = &run_.meters.add(Resource::processor, name, cores, node.endpoint);
        if (is_doubled(run_.scenario, Resource::processor, name)) host.speed = 2;
      }
      if (cores == 1) continue;
      const std::string name = fmt::format("n{} thread", number);
      node.thread = &run_.meters.add(Resource::processor, name, 1, node.endpoint);
      if (is_doubled(run_.scenario, Resource::processor, name)) node.thread_speed = 2;
    }
  }

  bool may_step(const Node& node) const { return !node.paused && (overlaps_ || node.held.empty()); }

  Instant first_free_core(const Host& host) const {
    return std::max(run_.now, *std::min_element(host.free_at.begin(), host.free_at.end()));
  }

  Instant next_start(const Node& node) const {
    return std::max(node.thread_free_at, first_free_core(hosts_[node.host]));
  }

  // The node of the host that can step first, and when. Among equals, the oldest event wins.
  std::optional<std::pair<Instant, std::uint32_t>> next_to_step(const Host& host) const {
    std::optional<std::pair<Instant, std::uint32_t>> next;
    const Instant core = first_free_core(host);
    for (const auto& [arrival, n] : host.waiting) {
      if (!may_step(nodes_[n])) continue;
      const Instant start = std::max(core, nodes_[n].thread_free_at);
      if (!next || start < next->first) next = {start, n};
      if (start == core) break;
    }
    return next;
  }

  void plan_wake_up(std::uint32_t h) {
    Host& host = hosts_[h];
    const auto next = next_to_step(host);
    if (!next || (host.wakes_at && *host.wakes_at <= next->first)) return;
    host.wakes_at = next->first;
    world_.at(next->first, [this, h] { wake_up(h); });
  }

  // Takes at most one step, so that a fault which the step triggers precedes the next one.
  void wake_up(std::uint32_t h) {
    Host& host = hosts_[h];
    if (host.wakes_at != run_.now) return;  // an earlier wake-up has replaced this one
    host.wakes_at.reset();
    if (const auto next = next_to_step(host); next && next->first == run_.now) {
      const std::uint32_t n = next->second;
      std::list<Waiting>& inbox = nodes_[n].inbox;
      const Waiting event = inbox.front();
      inbox.pop_front();
      auto entry = host.waiting.extract({event.arrival, n});
      if (!inbox.empty()) {
        entry.value().first = inbox.front().arrival;
        host.waiting.insert(std::move(entry));
      }
      waited_ = run_.now - event.since;
      driver_.serve(event.slot);
      waited_ = {};
    }
    plan_wake_up(h);
  }

  void release(std::uint32_t n) {
    Node& node = nodes_[n];
    while (!node.paused && !node.held.empty() && node.held.front().until <= run_.now) {
      const Held held = std::move(node.held.front());
      node.held.pop_front();
      if (run_.options.listener) run_.begin_trace(node.endpoint, 0);
      held.output->send();
      if (run_.options.listener) trace_.complete(held.step, std::move(run_.traced.sent));
    }
    plan_wake_up(node.host);
  }

  double speed_of(const Node& node) const {
    const double own = node.speed * nodes_[node.endpoint].slowdown * hosts_[node.host].speed;
    const std::optional<PlatformHost> platform = run_.fabric.host_of(node.endpoint);
    return platform ? own * platform->flops / reference_flops : own;
  }

  Duration serial_cost(const StepWork& work) const {
    Duration cost = costs_.step + costs_.signature * static_cast<std::int64_t>(counts_.signatures);
    if (work.request) cost = cost + costs_.request;
    for (const std::string_view type : {work.message.name, work.message.wrapped}) {
      const auto found = costs_.message_types.find(type);
      if (found != costs_.message_types.end()) cost = cost + found->second;
    }
    return cost;
  }

  Duration input_output_cost(const StepWork& work) const {
    const double bytes = static_cast<double>(work.bytes) * static_cast<double>(costs_.byte_ps);
    return costs_.receive * work.received + costs_.send * work.sent +
           (work.sync ? costs_.sync : Duration()) + Duration(std::llround(bytes / 1000));
  }

  // Occupies a core from `from` on, and returns the end. What ends after the run never ends, and
  // that limit keeps all sums inside int64.
  Instant occupy(const Host& host, Instant& core, Instant from, Duration cost, double speed) {
    const Instant never = run_.end + seconds(1);
    const double time = cost == Duration() ? 0 : static_cast<double>(cost.ns()) / speed;
    const Duration taken(std::llround(std::min(time, static_cast<double>(never.ns()))));
    const Instant begins = std::max(core, from);
    core = std::min(begins + taken, never);
    if (host.meter != nullptr) host.meter->work(begins, core);
    return core;
  }

  // One core does the serial work, the input and output, and one verification. Each further
  // verification goes to the core that is free first. Returns when all of this is done.
  Instant reserve_cores(Node& node, const StepWork& work) {
    Host& host = hosts_[node.host];
    std::vector<Instant>& cores = host.free_at;
    const auto first_free = [&]() -> Instant& {
      return *std::min_element(cores.begin(), cores.end());
    };
    const double speed = speed_of(node);
    const std::uint64_t checks = costs_.verification == Duration() ? 0 : counts_.verifications;
    Instant& own = first_free();
    const Instant arrived = run_.now - waited_, begins = next_start(node);
    const Instant serial_end =
        occupy(host, own, begins, serial_cost(work), speed * node.thread_speed);
    node.thread_free_at = serial_end;
    if (host.meter != nullptr) host.meter->count(begins, begins - arrived);
    if (node.thread != nullptr) node.thread->serve(arrived, begins, serial_end);
    const Duration first_check = checks > 0 ? costs_.verification : Duration();
    Instant done = occupy(host, own, serial_end, input_output_cost(work) + first_check, speed);
    for (std::uint64_t i = 1; i < checks; ++i)
      done = std::max(done, occupy(host, first_free(), serial_end, costs_.verification, speed));
    return done;
  }

  RunState& run_;
  Faultable& world_;
  Driver& driver_;
  TraceBuffer& trace_;
  const ProcessorCosts& costs_;
  const bool overlaps_;
  std::vector<Node> nodes_;
  std::vector<Host> hosts_;
  std::uint64_t arrivals_ = 0;
  Duration waited_;         // by the event that is being served
  SignatureCounts counts_;  // of the current step, after end_step()
};

}  // namespace

std::unique_ptr<ProcessorScheduler> make_processor_scheduler(RunState& run, Faultable& world,
                                                             ProcessorScheduler::Driver& driver,
                                                             TraceBuffer& trace, bool overlaps) {
  return std::make_unique<CoreScheduler>(run, world, driver, trace, overlaps);
}

}  // namespace lockstep::sim
