// Lets a Go server read and write its connections without stopping.
#pragma once
#ifdef __x86_64__

#include <map>
#include <memory>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class GoDiversion {
 public:
  explicit GoDiversion(Jobs& jobs) : jobs_(jobs) {}

  void offer_stream(Thread& thread);
  void renew_offers(const Thread& thread);
  void collect_used_offers(Thread& thread);
  void withdraw_offers(const ThreadGroup& group, unsigned first = 0, unsigned last = ~0U);
  [[nodiscard]] bool is_in_diversion(const Thread& thread) const;

 private:
  void divert_go_calls(Thread& thread);
  bool renew_offer(int descriptor);

  Jobs& jobs_;
  std::shared_ptr<ThreadGroup> offered_to_;
  std::map<int, const OpenFile*> offered_;  // by descriptor of that process
};

}  // namespace lockstep::sim::supervisor

#endif
