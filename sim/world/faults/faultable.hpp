// What faults act on: simulated nodes, and as far as they can suffer it, real ones. Whoever
// implements this has every fault, with its rules, its texts and its end. Nodes are counted from 0.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/faults.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/faults/targets.hpp"

namespace lockstep::sim {

[[nodiscard]] std::uint32_t permille(Ratio ratio);  // of what is measured, rounded down
// Whether `name` is a timer's label, with or without the arguments.
[[nodiscard]] bool names_timer(std::string_view name, std::string_view label);

class Faultable {
 public:
  [[nodiscard]] virtual Instant now() const = 0;
  // `what` is done at that instant, after all that was planned for it before.
  virtual void at(Instant when, std::function<void()> what) = 0;
  virtual void disturbed() = 0;  // recovery is owed from here on

  [[nodiscard]] virtual std::vector<NodeView> views() const = 0;
  [[nodiscard]] virtual bool is_up(std::uint32_t node) const = 0;
  // REQUIRES: it is up. `torn`: of the write under way a part is there. True when records were
  // lost.
  virtual bool crash(std::uint32_t node, bool torn) = 0;
  virtual void restart(std::uint32_t node) = 0;  // if it is down when all that is due was done
  virtual void pause(std::uint32_t node) = 0;
  virtual void resume(std::uint32_t node) = 0;
  virtual void order(std::uint32_t node, const std::string& verb) = 0;
  virtual void measure(std::uint32_t node, const Measure& found) = 0;
  // Each sync takes so long, or the scenario's time again.
  virtual void slow_disk(std::uint32_t node, std::optional<Duration> latency) = 0;
  // Cuts, clogs and delays are others than before. `calm`: nothing is lost, doubled or reordered
  // any more.
  virtual void links_changed(bool calm) = 0;

 protected:
  ~Faultable() = default;
};

// What only simulated nodes suffer.
class FaultableSimulation : public Faultable {
 public:
  // At once, with what is on its disk; and a start that ended before it had heard of that.
  virtual void start(std::uint32_t node) = 0;
  virtual void skip_start(std::uint32_t node) = 0;

  virtual void wipe(std::uint32_t node) = 0;       // REQUIRES: it is down
  virtual bool flip(std::uint32_t node) = 0;       // false when there is nothing whose damage shows
  virtual bool flip_last(std::uint32_t node) = 0;  // the same; REQUIRES: it is down
  struct LostTail {
    std::size_t records = 0;
    bool only_replicated = false;  // no record was to be lost unless an intact majority has it
  };
  virtual LostTail lose_tail(std::uint32_t node, const DiskFault& fault) = 0;  // as flip_last
  virtual void stall_disk(std::uint32_t node, bool stalls) = 0;
  virtual void fill_disk(std::uint32_t node, bool full) = 0;
  virtual void misdirect(std::uint32_t node, bool misdirects) = 0;  // its next write
  // FaultInjector::sync_fails() is called in place of the end of the next sync.
  virtual void fail_sync(std::uint32_t node, bool fails) = 0;
  virtual void throttle(std::uint32_t node, std::uint64_t bandwidth) = 0;  // 0: no more

  // Set ahead or back, and from then on fast or slow by so many millionths.
  virtual void change_clock(std::uint32_t node, Duration jump,
                            std::optional<std::int32_t> drift_ppm) = 0;

  // `does` outlives the run; null: the node is loyal again.
  virtual void betray(std::uint32_t node, const std::vector<Treason>* does) = 0;
  // A second copy runs beside it, from what is on its disk, and talks to these; none: both to all.
  virtual void add_copy(std::uint32_t node, const EndpointSet& talks_to) = 0;
  virtual void end_copy(std::uint32_t node) = 0;
  // The second copy's number for is_up, crash, start, wipe and order, if the node has one.
  [[nodiscard]] virtual std::optional<std::uint32_t> copy_of(std::uint32_t node) const = 0;
  // The node counts as Byzantine for the rest of the run.
  virtual void corrupt(std::uint32_t node) = 0;
  // `speed` is a fraction of the normal speed. REQUIRES: the scenario has processors.
  virtual void slow_processor(std::uint32_t node, Ratio speed) = 0;
  // Fires the earliest pending timer of that name, unless the node's clock would have to jump by
  // more than `longest_jump`. Returns that jump, or nothing if no such timer is pending.
  virtual std::optional<Duration> fire_timer(std::uint32_t node, std::string_view name,
                                             Duration longest_jump) = 0;

 protected:
  ~FaultableSimulation() = default;
};

}  // namespace lockstep::sim
