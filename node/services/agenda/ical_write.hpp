// Events as iCalendar, as one person sees them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/agenda/instances.hpp"
#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {

// A guest's events must be views (core/agenda/view.hpp). Throws ApiError if the file gets too
// large.
class IcalWriter {
 public:
  // Both outlive it, as do the events. The file may exceed largest_answer by `allowance`.
  IcalWriter(const std::string& viewer, const std::string& domain, std::size_t allowance = 0)
      : viewer_(viewer), domain_(domain), allowance_(allowance) {}

  void add(const std::string& id, const Event& event);
  // As an event by itself, in UTC (RFC 4791, 9.6.5).
  void add(const std::string& id, const Event& event, const Instance& instance);
  void add_busy(Span window, const std::vector<Span>& busy);
  // The whole file, with a VTIMEZONE for each zone. `title`: of a subscription.
  [[nodiscard]] std::string finish(const std::string& title = {}) const;

 private:
  void begin(const Event& event, const Wording& wording);
  void add_time(std::string_view name, const Plan& plan, Wall wall, bool is_date);
  void add_span(const Plan& plan, Wall start, Seconds length, bool is_all_day);
  // `day` is absent for the series itself.
  void end(const std::string& id, const Event& event, const Details& details,
           std::optional<Day> day);
  // Returns whether it wrote an ORGANIZER.
  bool add_people(const std::string& id, const Event& event, const Details& details,
                  std::optional<Day> day);

  const std::string& viewer_;
  const std::string& domain_;
  std::size_t allowance_;
  std::string events_;
  std::map<std::string, std::pair<Wall, const Zone*>> zones_;  // as the earliest event has each
};

}  // namespace lockstep::agenda
