// System calls that block, and the timeouts that end them.
#pragma once
#ifdef __x86_64__

#include <optional>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Waits {
 public:
  explicit Waits(Jobs& jobs) : jobs_(jobs) {}

  void read(Thread& thread);
  void write(Thread& thread);
  void transfer_in_kernel(Thread& thread);
  void splice(Thread& thread);
  void poll(Thread& thread, int timeout_argument);
  void store_time_left(Thread& thread) const;
  void finish_or_wait(Thread& thread, long result, std::optional<Instant> deadline = {});
  // Of the call's first argument. All zero unless that is a socket.
  template <class T>
  T socket_option(Thread& thread, int name) {
    T value{};
    socklen_t size = sizeof value;
    const Descriptor copy = first_descriptor(thread);
    return getsockopt(copy.get(), SOL_SOCKET, name, &value, &size) == 0 ? value : T{};
  }
  void time_out(Thread& thread);
  void end_step() { undrained_ = 0; }

 private:
  bool leave_write_to_kernel(Thread& thread);
  bool write_directly(Thread& thread);
  Registers rest_of_transfer(Thread& thread, std::size_t& size);
  std::optional<Instant> socket_deadline(Thread& thread);
  static Descriptor first_descriptor(Thread& thread);

  Jobs& jobs_;
  std::size_t undrained_ = 0;  // bytes of the writes that were left to the kernel
};

}  // namespace lockstep::sim::supervisor

#endif
