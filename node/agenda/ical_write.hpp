// Events as iCalendar, as one person sees them.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/agenda/instances.hpp"

namespace lockstep::agenda {

// A guest of a large event sees no other (most_guests_told).
[[nodiscard]] bool sees(const std::string& viewer, const std::string& id, const Event& event,
                        const Guest& guest);

class IcalWriter {
 public:
  // Both outlive it, as do the events.
  IcalWriter(const std::string& viewer, const std::string& domain)
      : viewer_(viewer), domain_(domain) {}

  void add(const std::string& id, const Event& event);
  // As an event by itself, in UTC (RFC 4791, 9.6.5).
  void add(const std::string& id, const Event& event, const Instance& instance);
  void add_busy(Span window, const std::vector<Span>& busy);
  // The whole file, with a VTIMEZONE for each zone. `title`: of a subscription.
  [[nodiscard]] std::string finish(const std::string& title = {}) const;

 private:
  void begin(const Event& event);
  void add_time(std::string_view name, const Plan& plan, Wall wall);
  void add_span(const Plan& plan, Wall start, Seconds length);
  void end(const std::string& id, const Event& event, const Wording& wording);
  void add_people(const std::string& id, const Event& event);

  const std::string& viewer_;
  const std::string& domain_;
  std::string events_;
  std::map<std::string, std::pair<Wall, const Zone*>> zones_;  // as the earliest event has each
};

}  // namespace lockstep::agenda
