// Lets one thread run, or execute one call, and waits until it stops.
#pragma once
#ifdef __x86_64__

#include <initializer_list>
#include <map>
#include <optional>
#include <string>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Execution {
 public:
  explicit Execution(Jobs& jobs) : jobs_(jobs) {}

  long attempt_as(Thread& thread, const Registers& call);
  Address lend(const Thread& thread, const void* bytes, std::size_t size);
  // After `patience` of computing, it interrupts the thread.
  int await_stop(Thread& thread, std::optional<Duration> patience = {});
  long attempt(Thread& thread);
  long complete(Thread& thread);
  [[nodiscard]] std::string advice(bool about_limit) const;
  long inject_call(Thread& thread, long number, std::initializer_list<Address> arguments);
  [[nodiscard]] std::uint64_t interruptions() const { return interruptions_; }  // by that patience
  void take_back_loans() { lent_ = 0; }
  [[nodiscard]] bool has_preempted() const { return spun_ > Duration(); }  // in real time

 private:
  void watch_computation(Thread& thread, Duration used);
  void watch_pace(pid_t process, Duration cpu_total);

  Jobs& jobs_;
  Duration spun_;  // processor time of preempted threads
  std::uint64_t interruptions_ = 0;
  Instant pace_since_;
  std::map<pid_t, Duration> pace_cpu_;  // the first sample of each process since then
  std::size_t lent_ = 0;                // bytes, for the call being handled
};

}  // namespace lockstep::sim::supervisor

#endif
