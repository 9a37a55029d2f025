// Whether the cluster got on again after the last disturbance, and since when that is owed.
//
// With clients, progress is the first good answer to an operation that was asked for after the
// disturbance, owed from when somebody waits. Where nobody asks for anything any more, and without
// clients, it is that the cluster serves (serving.hpp) and the nodes agree. An outage after that is
// a relapse (relapse.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/base/time.hpp"

namespace lockstep::sim {

struct Recovery {
  Instant calm_since;                // the last disturbance
  std::optional<Instant> recovered;  // progress after it

  std::uint64_t open = 0;                // operations without an answer
  std::optional<Instant> waiting_since;  // >= calm_since; none: nobody waits
  Duration waited_before;                // the longest wait that a good answer ended
  std::optional<Instant> agreed;         // the nodes, while nobody waited
  Instant waited_before_since = {};      // when the wait of `waited_before` began

  struct Relapse {
    Instant since;
    Duration length;
  };
  std::optional<Instant> outage_since = {};  // of the current outage; >= calm_since
  bool outage_may_be_chance = false;         // messages were lost at random before it
  bool has_had_outage = false;               // since the disturbance, and it has ended
  Relapse longest_ended_relapse = {};        // that was not by chance
  // If the cluster served on through the disturbance, the end of the first outage after it.
  std::optional<Instant> resumed = {};

  // A service's final phase must not hide that the cluster had failed to recover before it.
  void disturbed(Instant now, std::optional<Instant> final_phase = std::nullopt) {
    const Recovery before = std::exchange(*this, Recovery{});
    calm_since = now;
    open = before.open;
    if (open > 0) waiting_since = now;
    if (before.outage_since) outage_since = now;
    if (!final_phase || now < *final_phase) return;
    waited_before = now == *final_phase ? before.waited(now) : before.waited_before;
    waited_before_since =
        waited_before == before.waited_before ? before.waited_before_since : before.owed_since();
  }
  void asked(Instant now) {
    ++open;
    if (!waiting_since) waiting_since = now;
  }
  void answered(Instant invoked, bool ok, Instant now) {
    --open;
    if (ok && outage_since && invoked > *outage_since) outage_since = now;
    if (!ok || recovered) return;
    if (invoked >= calm_since) {
      recovered = now;
    } else if (open == 0) {
      if (now - *waiting_since > waited_before) waited_before_since = *waiting_since;
      waited_before = std::max(waited_before, now - *waiting_since);
      waiting_since.reset();
    }
  }
  // `last_loss` is when a message was last lost at random.
  void note_service(bool serves, Instant now, Instant last_loss) {
    if (serves != outage_since.has_value()) return;
    if (!serves) {
      outage_since = now;
      outage_may_be_chance = last_loss > calm_since;
      return;
    }
    longest_ended_relapse = longest_relapse(now);
    if (is_in_relapse() && !has_had_outage) resumed = now;
    has_had_outage = has_had_outage || now > *outage_since;
    outage_since.reset();
  }
  // At the end of a run: agreement counts where nobody waits for more.
  void finished() {
    if (!recovered && !waiting_since) recovered = agreed;
  }

  [[nodiscard]] Instant owed_since() const { return waiting_since.value_or(calm_since); }
  [[nodiscard]] Duration waited(Instant now) const {
    return std::max(waited_before, recovered.value_or(now) - owed_since());
  }
  // Includes one that is still open, and leaves out those that random loss may explain.
  [[nodiscard]] Relapse longest_relapse(Instant now) const {
    if (!is_in_relapse() || now - *outage_since <= longest_ended_relapse.length)
      return longest_ended_relapse;
    return {*outage_since, now - *outage_since};
  }

 private:
  [[nodiscard]] bool is_in_relapse() const {
    const bool had_recovered = recovered || (agreed && !waiting_since);
    return outage_since && had_recovered && !outage_may_be_chance;
  }
};

}  // namespace lockstep::sim
