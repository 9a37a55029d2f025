// Calendar: one person's events as a coordinator has read them, and what is asked of them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/agenda/instances.hpp"
#include "core/agenda/records.hpp"

namespace lockstep::agenda {

// An event that is decoded when it is first looked at: a view needs few of a calendar's.
class StoredEvent {
 public:
  StoredEvent() = default;
  // REQUIRES: the encoding of an Entry that holds a sound event.
  // With a guest of that event, this is the guest's view of it.
  StoredEvent(std::string entry, std::string id, std::string guest);

  explicit operator bool() const { return cell_ != nullptr; }
  // Thread-safe. REQUIRES: there is one.
  const Event& operator*() const;
  const Event* operator->() const { return &**this; }

 private:
  struct Cell;
  std::shared_ptr<Cell> cell_;
};

struct Listed {
  std::uint64_t number = 0;
  Span reach = {};         // of the event
  StoredEvent event = {};  // none: it is gone
  std::string title = {};  // for notifications
  std::size_t bytes = 0;   // about what it takes in memory, once it is decoded
};

struct Shown : Instance {
  const std::string* id = nullptr;
  const Event* event = nullptr;
  bool is_busy = false;  // it is not declined or cancelled, and does not leave people free
};

// It does not change while anyone holds a shared pointer to it.
struct Calendar : std::enable_shared_from_this<Calendar> {
  std::string owner;
  Feed feed = {};
  std::map<std::string, Listed> entries =
      {};  // by the events' ids; each as new as the feed, or newer

  [[nodiscard]] const Listed* find(const std::string& id) const;  // null: it is not there, or gone
  // These throw ApiError where the window holds more than most_shown, or takes too many steps.
  [[nodiscard]] std::vector<Shown> shown_in(Span window) const;  // by their starts
  [[nodiscard]] std::vector<Span> busy_in(Span window, const std::string& but = {}) const;
};

inline constexpr std::size_t most_shown = 50'000;
inline constexpr std::int64_t most_days_looked_at = 2'000'000;

inline constexpr std::size_t largest_answer = std::size_t{64} * 1024 * 1024;
// Throws ApiError above that size.
void limit_answer(std::size_t bytes);

}  // namespace lockstep::agenda
