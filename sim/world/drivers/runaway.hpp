// Refuses a run that would fill the memory or never end: one whose clock has stopped, or whose
// closed loop is so fast that its history cannot be kept. All functions throw ScenarioError.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/check/history.hpp"
#include "sim/world/fabric/agenda.hpp"

namespace lockstep::sim {

struct Scenario;

class RunawayCheck {
 public:
  // Both arguments must outlive the check.
  RunawayCheck(const Scenario& scenario, const Agenda& agenda);

  // Call this for each event, while `now` is still the time of the previous event.
  [[gnu::always_inline]] void event(const Agenda::Due& due, Instant now) {
    if (due.at > now) {
      first_order_ = agenda_.next_order();
    } else if (agenda_.next_order() - first_order_ > usual_events) [[unlikely]] {
      watch_long_instant(due);
    }
  }
  void answered(const HistoryOperation& operation);

 private:
  static constexpr std::uint64_t usual_events = 1'000'000;

  [[gnu::cold]] void watch_long_instant(const Agenda::Due& due);
  void count_instant_operation(Instant now);
  void project_history(const HistoryOperation& operation);

  const Scenario& scenario_;
  const Agenda& agenda_;
  std::uint64_t first_order_ = 0;  // of the events since the clock advanced or an operation ended
  // A round consists of the events that the previous round has scheduled for the same instant.
  std::uint64_t watched_order_ = UINT64_MAX, next_round_ = 0, rounds_ = 0;

  std::uint64_t answered_ = 0;
  std::uint64_t most_instant_operations_;
  std::uint64_t instant_operations_ = 0;  // that began and ended at latest_instant_
  Instant latest_instant_;
  std::optional<Instant> first_success_;
  std::uint64_t history_bytes_ = 0;  // of the operations that began after the first success
};

}  // namespace lockstep::sim
