// What an edit of an event means for each guest, occurrence by occurrence.
#pragma once

#include <vector>

#include "core/agenda/occurrences.hpp"
#include "core/agenda/records.hpp"

namespace lockstep::agenda {

class Difference {
 public:
  // REQUIRES: both events are sound and outlive this object.
  Difference(const Event& before, const Event& after);

  // Whether there is an occurrence at a time at which there was none.
  [[nodiscard]] bool moves() const;
  // Resets the guest's answers to new and moved occurrences, and returns the guest's notification.
  [[nodiscard]] News apply_to(Guest& guest) const;
  // Keeps each SEQUENCE that a client has given from falling, and raises it for a move.
  void raise_sequences(Plan& plan) const;

 private:
  // The series, or an occurrence that is an exception in either version.
  struct Part {
    Day day;
    Details was, is;
    bool was_live, is_live, has_moved, has_changed;
  };

  const Event& before_;
  Occurrences remaining_;
  Part series_;
  std::vector<Part> exceptions_;
};

}  // namespace lockstep::agenda
