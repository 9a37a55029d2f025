// Decides which thread runs next, and when a step ends.
#pragma once
#ifdef __x86_64__

#include <map>
#include <optional>
#include <string_view>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Scheduler {
 public:
  explicit Scheduler(Jobs& jobs);

  void dispatch(Thread& thread);
  void suspend(Thread& thread, Wait wait, std::optional<Instant> deadline);
  Step step(Instant now, std::string_view input);
  // Whether the thread will be held back after the call that is being handled.
  [[nodiscard]] bool preempts_after_call() const { return preempts_after_call_; }

 private:
  void run_until_idle(Instant now);
  [[nodiscard]] bool may_proceed(const Thread& thread) const;
  Thread* next_thread();
  [[nodiscard]] std::optional<Instant> next_deadline() const;
  void run(Thread& thread);
  int run_to_next_stop(Thread& thread, int signal);
  int take_signal(Thread& thread, int signal);
  void handle_call(Thread& thread, const Registers& call);
  void complete_passed_call(Thread& thread);
  void pause(Thread& thread);
  void count_polling(const Thread& thread);
  void check_responsive(Instant now);

  Jobs& jobs_;
  Random schedule_;
  std::optional<Instant> unresponsive_since_;
  std::map<pid_t, Duration> polled_;  // the time that each thread has spent in the longest pauses
  bool preempts_after_call_ = false;
};

}  // namespace lockstep::sim::supervisor

#endif
