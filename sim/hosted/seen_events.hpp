// Records the types of events that the machines of a hosted protocol receive, so that a campaign
// can name those that it never tested.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {

// Records the runs of this thread for as long as it exists.
class SeenEvents {
 public:
  using Names = std::set<std::string, std::less<>>;

  SeenEvents() { current_ = this; }
  ~SeenEvents() { current_ = nullptr; }
  SeenEvents(const SeenEvents&) = delete;
  SeenEvents& operator=(const SeenEvents&) = delete;

  static void record(const Event& event) {
    if (current_ == nullptr) return;
    if (const auto* received = std::get_if<Received<Payload>>(&event)) {
      current_->messages.insert(received->message.type);
    } else if (const auto* requested = std::get_if<Requested<Payload>>(&event)) {
      current_->requests.insert(requested->request.type);
    } else if (const auto* fired = std::get_if<TimerFired<Timer>>(&event)) {
      const std::string_view label = fired->timer.label;
      const std::string_view name = label.substr(0, label.find_first_of("({"));
      if (!current_->timers.contains(name)) current_->timers.emplace(name);
    }
  }

  Names messages, requests, timers;

 private:
  static inline thread_local SeenEvents* current_ = nullptr;
};

}  // namespace lockstep::hosted
