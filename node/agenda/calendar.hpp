// Calendar: one person's events as a coordinator has read them, and what is asked of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agenda/instances.hpp"
#include "core/agenda/records.hpp"

namespace lockstep::agenda {

struct Listed {
  std::uint64_t number = 0;
  Span reach = {};                  // of the event
  std::optional<Event> event = {};  // none: it is gone
  std::string title = {};           // that it had then
  std::size_t bytes = 0;            // about what it takes in memory
};

struct Shown : Instance {
  const std::string* id = nullptr;
  const Event* event = nullptr;
  bool is_busy = false;  // it is not declined, and does not leave people free
};

struct Calendar {
  std::string owner;
  Feed feed = {};
  std::map<std::string, Listed> entries =
      {};  // by the events' ids; each as new as the feed, or newer

  [[nodiscard]] const Listed* find(const std::string& id) const;  // null: it is not there, or gone
  // These throw Trouble where the window holds more than most_shown, or takes too many steps.
  [[nodiscard]] std::vector<Shown> shown_in(Span window) const;  // by their starts
  [[nodiscard]] std::vector<Span> busy_in(Span window, const std::string& but = {}) const;
};

inline constexpr std::size_t most_shown = 50'000;
inline constexpr std::int64_t most_days_looked_at = 2'000'000;

}  // namespace lockstep::agenda
