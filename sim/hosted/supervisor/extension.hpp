// How a simulated network or disk takes over system calls of a supervised program.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/hosted/supervisor/launch.hpp"
#include "sim/hosted/supervisor/tracee.hpp"

namespace lockstep::sim::supervisor {

class Call;
struct OpenFile;

// One extension serves one node, and may outlive several of the node's programs.
class Extension {
 public:
  virtual ~Extension() = default;

  // The numbers of the system calls that handle() wants to see. Of mmap(), it sees only shared
  // mappings of files. It may only observe one without PROT_WRITE, and must return false for it.
  // Of fcntl(), it sees F_SETFL and the few other commands that the supervisor intercepts.
  [[nodiscard]] virtual std::vector<long> calls() const = 0;
  // Returns true after it has ended the call in one of the ways that Call offers. Returns false,
  // without any attempt, to leave the call to the next in line: the network, the disk, the
  // supervisor's own handlers, the kernel. BadAddress may escape, and becomes EFAULT. So must the
  // supervisor's private exceptions, which tell that the thread has died.
  virtual bool handle(Call& call) = 0;
  // Runs whenever all threads wait, and before a step ends. If it calls wake(), the step goes on.
  virtual void settle(Instant /*now*/) {}
  // Runs in each command's new process, before the working directory is set and the program starts.
  virtual void prepare_process() {}
  // The contents of a file below /proc/net, such as "tcp", if this extension provides it.
  // The disk, if there is one, numbers the sockets.
  [[nodiscard]] virtual std::optional<std::string> table(std::string_view /*name*/,
                                                         Extension* /*disk*/) const {
    return {};
  }
  // The inode that programs see for a socket or a pipe.
  [[nodiscard]] virtual ino_t seen_inode(dev_t /*device*/, ino_t real) { return real; }

  // Says that a blocked call may now complete. Between steps, the owner must then run a step.
  void wake() { woken_ = true; }
  [[nodiscard]] bool is_woken() const { return woken_; }
  bool take_wake() { return std::exchange(woken_, false); }  // for the supervisor

  // Ends the step as soon as handle() returns. The next step is due at once.
  void end_step() { ends_step_ = true; }
  bool take_end_of_step() { return std::exchange(ends_step_, false); }  // for the supervisor

  // Whether a descriptor may have been closed since the last time that this was asked.
  bool take_closing() { return std::exchange(closing_, false); }
  void note_closing() { closing_ = true; }  // for the supervisor

  // Some programs can read and write a non-blocking stream without a stop. The supervisor offers
  // them what is certain to succeed, and tells the extension at the next stop what they have used.
  struct Offer {
    std::optional<std::string> unread;  // after these bytes, a read fails with EAGAIN
    std::size_t room = 0;               // for writes
  };
  // Nothing if the file is no stream of this extension. `most` limits the size of `unread`.
  virtual std::optional<Offer> offer(const OpenFile& /*file*/, std::size_t /*most*/) { return {}; }
  virtual void use_offer(const OpenFile& /*file*/, std::size_t /*read*/,
                         std::string_view /*written*/) {}
  // Call this whenever the offer for the file with this inode may have changed, also by its use.
  void revise_offer(ino_t inode) { revised_.insert(inode); }
  std::set<ino_t> take_revised_offers() { return std::exchange(revised_, {}); }

 private:
  bool woken_ = false, closing_ = false, ends_step_ = false;
  std::set<ino_t> revised_;
};

#ifdef __x86_64__

// What one of the program's descriptors refers to. The supervisor forgets this, and closes the
// copy, just before the program closes or replaces the descriptor.
struct OpenFile {
  struct stat status {};  // at the first look-up, so rely only on the type, device and inode
  Descriptor copy;        // shares its offset and flags with the program's descriptor

  [[nodiscard]] bool blocks() const;  // false if O_NONBLOCK is set now
};

// A system call at which a thread has stopped. Stops take most of the time of a run. Each attempt
// costs another stop; no other function here does.
class Call {
 public:
  [[nodiscard]] virtual long number() const = 0;
  [[nodiscard]] virtual Address argument(int index) const = 0;
  [[nodiscard]] int int_argument(int index) const { return static_cast<int>(argument(index)); }
  [[nodiscard]] virtual const Tracee& thread() const = 0;  // for its memory and its real id
  [[nodiscard]] virtual pid_t virtual_id(pid_t real) const = 0;
  // The node's monotonic time. It may be up to a few hundred microseconds ahead of the step.
  [[nodiscard]] virtual Instant now() const = 0;
  [[nodiscard]] virtual Duration wall_clock() const = 0;  // since 1970
  // Whether this same call has blocked before, and the deadline that it was given then.
  [[nodiscard]] virtual bool is_retry() const = 0;
  [[nodiscard]] virtual std::optional<Instant> deadline() const = 0;

  // Cached. Null if the descriptor is not open. Valid until the handler returns.
  [[nodiscard]] virtual const OpenFile* file(int descriptor) = 0;
  // A text that ends with a null byte, such as a path. Throws BadAddress.
  [[nodiscard]] virtual std::string text(Address from) const = 0;
  // Copies bytes to memory that the thread can read and write, for the arguments of another call.
  // REQUIRES: at most 32 KiB for one call.
  [[nodiscard]] virtual Address lend(const void* bytes, std::size_t size) = 0;
  [[nodiscard]] Address lend(const std::string& text) {
    return lend(text.c_str(), text.size() + 1);
  }

  // Lets the kernel execute this call, or any other, in the thread and without blocking. Returns
  // the result or -errno; see would_block(). Missing arguments keep their values. A handler may
  // make several attempts, and the program's registers are restored afterwards.
  virtual long attempt() = 0;
  virtual long attempt_as(long number, std::initializer_list<Address> arguments) = 0;
  [[nodiscard]] static bool would_block(long result);

  // Each of the following functions ends the handling of the call.

  virtual void answer(long result) = 0;  // a result or -errno
  // The thread sleeps until then. No signal but SIGKILL ends the sleep.
  virtual void answer_at(Instant time, long result) = 0;
  // The kernel executes the call before anything else happens, and the result is not seen.
  // REQUIRES: no attempt was made, and the call cannot block.
  virtual void pass() = 0;
  // The same with another value for one argument, whose register is not restored. For execve().
  virtual void pass_with(int index, Address value) = 0;
  // Like answer(attempt_as(...)).
  void pass_as(long number, std::initializer_list<Address> arguments) {
    answer(attempt_as(number, arguments));
  }
  // The thread waits. handle() sees the call again after wake(), after other threads have run, and
  // at the deadline, when it must not block with that deadline again. A signal handler ends an
  // interruptible wait with EINTR, or restarts the call if it has SA_RESTART and there is no
  // deadline.
  virtual void block(std::optional<Instant> deadline = {}, bool interruptible = true) = 0;
  // The same after a partial transfer. A signal ends the call with the result `done`.
  virtual void block_after(long done, std::optional<Instant> deadline) = 0;
  // Answers with the result of an attempt, or blocks if the attempt would have. A blocked call on a
  // socket ends with EAGAIN after the kernel's SO_RCVTIMEO or SO_SNDTIMEO, as do the calls that
  // the supervisor handles itself.
  virtual void finish(long result) = 0;

  // These do not end the handling.

  virtual void report(std::string unmodelled) = 0;  // see Step::unmodelled
  virtual void note_gap(std::string gap) = 0;       // see Step::gaps
  virtual void raise(int signal) = 0;               // sends it to the thread, as for SIGPIPE
  // For what the program cannot do here, and may therefore fail.
  void report_refusal(const std::string& unmodelled) {
    report(unmodelled);
    note_gap(unmodelled);
  }

 protected:
  ~Call() = default;
};

#endif

}  // namespace lockstep::sim::supervisor
