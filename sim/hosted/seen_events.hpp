// Records the types of events that the machines of a hosted protocol receive, so that a campaign
// can name those that it never tested.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "sim/hosted/machine.hpp"
#include "sim/hosted/step_observer.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

class SeenEvents : public StepObserver {
 public:
  using Names = std::set<std::string, std::less<>>;

  // Records the runs that have these options.
  explicit SeenEvents(sim::RunOptions& options) { options.observers.push_back(this); }
  SeenEvents(const SeenEvents&) = delete;
  SeenEvents& operator=(const SeenEvents&) = delete;

  // The released interface, which records all runs of this thread for as long as the object exists.
  SeenEvents() { of_thread_ = this; }
  virtual ~SeenEvents() {
    if (of_thread_ == this) of_thread_ = nullptr;
  }
  static void record(const Event& event) {
    if (of_thread_ != nullptr) of_thread_->add(event);
  }

  void stepped(Instant, NodeId, const Machine&, const Event& event, const Effects&) override {
    add(event);
  }

  Names messages, requests, timers;

 private:
  void add(const Event& event) {
    if (const auto* received = std::get_if<Received<Payload>>(&event)) {
      messages.insert(received->message.type);
    } else if (const auto* requested = std::get_if<Requested<Payload>>(&event)) {
      requests.insert(requested->request.type);
    } else if (const auto* fired = std::get_if<TimerFired<Timer>>(&event)) {
      const std::string_view label = fired->timer.label;
      const std::string_view name = label.substr(0, label.find_first_of("({"));
      if (!timers.contains(name)) timers.emplace(name);
    }
  }

  static inline thread_local SeenEvents* of_thread_ = nullptr;
};

}  // namespace lockstep::hosted
