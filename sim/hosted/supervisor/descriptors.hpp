// What the supervisor knows about a program's descriptors.
#pragma once
#ifdef __x86_64__

#include <bitset>
#include <memory>
#include <vector>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Descriptors {
 public:
  explicit Descriptors(Jobs& jobs) : jobs_(jobs) {}

  bool note_descriptor_change(Registers call);
  void note_streams_closed_on_exec(const Thread& thread);
  [[nodiscard]] bool is_original_stream(int descriptor) const;
  [[nodiscard]] struct stat file_of(const Thread& thread, int descriptor) const;
  [[nodiscard]] static Descriptor copy_descriptor(const Thread& thread, int descriptor);
  static void watch_epoll(Thread& thread);
  bool retry_in_place(Thread& thread);
  const OpenFile* open_file(const Thread& thread, int descriptor);
  void forget_closed_files(const Thread& thread, Registers call);
  void forget_files(ThreadGroup& group);
  [[nodiscard]] bool has_signalfd() const { return has_signalfd_; }
  void release_closed_files() { closed_files_.clear(); }

 private:
  Jobs& jobs_;
  std::bitset<3> redirected_;  // the standard streams that any process has closed or replaced
  bool has_signalfd_ = false;
  std::vector<std::unique_ptr<OpenFile>> closed_files_;  // until the handler returns
};

}  // namespace lockstep::sim::supervisor

#endif
