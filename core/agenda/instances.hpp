// The instances of an event in a window of time. They are laid out on the wall clock of its zone,
// and then become instants: nine o'clock stays nine o'clock when the clocks change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

struct Instance {
  Span span;
  Day day = 0;                       // which names it
  const Changed* changed = nullptr;  // in the event
  friend bool operator==(const Instance&, const Instance&) = default;
};

// Adds those that overlap the window, or have no length and lie in it: the changed and added ones,
// and then the others in their order, until `found` has `most`. Returns the days that it looked at,
// which are no more than those of the window and the event's length. REQUIRES: is_sound(event), and
// the window lies within a year of the calendar.
std::int64_t add_instances(const Event& event, Span window, std::vector<Instance>& found,
                           std::size_t most = SIZE_MAX);
// No instance lies outside of it.
[[nodiscard]] Span reach_of(const Event& event);
[[nodiscard]] Span span_of(const Plan& plan, Wall start, Seconds length);
[[nodiscard]] Span span_of(const Plan& plan, const Changed& changed);
[[nodiscard]] bool holds_room(const Event& event, const Instance& instance);

// Ascending, and those that touch are one.
[[nodiscard]] std::vector<Span> merged(std::vector<Span> spans);

}  // namespace lockstep::agenda
