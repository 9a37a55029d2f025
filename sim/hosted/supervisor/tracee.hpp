// The registers, memory and kernel state of one thread that ptrace has stopped. For x86-64 only.
#pragma once
#ifdef __x86_64__

#include <signal.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/user.h>

#include <cstdint>
#include <optional>
#include <string>

namespace lockstep::sim::supervisor {

using Address = std::uint64_t;

// The program passed a pointer to memory that it does not have.
struct BadAddress {};

struct Registers : user_regs_struct {
  [[nodiscard]] long call() const { return static_cast<long>(orig_rax); }
  [[nodiscard]] long result() const { return static_cast<long>(rax); }
  [[nodiscard]] unsigned long long& argument(int index);
  // For a thread in a system call: skip the call and return this, or make the call once more.
  [[nodiscard]] Registers returning(long result) const;
  [[nodiscard]] Registers repeating() const;
};

// Sets of signals; signal N is bit N - 1. Signals that would be ignored are left out.
struct PendingSignals {
  std::uint64_t pending = 0, blocked = 0;
  std::uint64_t held = 0;  // pending and blocked, even if they would be ignored
};

[[nodiscard]] constexpr std::uint64_t signal_bit(int number) {
  return std::uint64_t{1} << (number - 1);
}

// A request to a thread that has been killed does nothing. The next waitpid() reports the death.
struct Tracee {
  pid_t id = 0;

  [[nodiscard]] Registers registers() const;
  void set(const Registers& registers) const;
  void resume(int signal = 0) const;
  void resume_until_call() const;  // until the next entry to or exit from any system call
  void resume_for_one_instruction() const;
  // Of all registers, those for floating-point numbers too.
  [[nodiscard]] std::uint64_t hash_of_registers() const;
  // Makes the thread stop before it next runs in user mode. A system call that would block in the
  // meantime returns early, as if a signal had arrived.
  void interrupt() const;
  [[nodiscard]] pid_t new_child() const;  // at a stop for fork or clone
  // Both return the previous value. The first returns nothing if the code cannot be changed.
  std::optional<std::uint64_t> exchange_code(Address place, std::uint64_t code) const;
  std::uint64_t exchange_blocked_signals(std::uint64_t signals) const;

  // At the stop before the delivery of a signal.
  [[nodiscard]] siginfo_t signal() const;
  void set(const siginfo_t& signal) const;

  // These throw BadAddress.
  [[nodiscard]] std::string read_text(Address from) const;  // up to a null byte, or 8 KiB
  void read_bytes(Address from, void* to, std::size_t size) const;
  void write_bytes(Address to, const void* from, std::size_t size) const;
  template <class T>
  [[nodiscard]] T read(Address from) const {
    T value{};
    read_bytes(from, &value, sizeof value);
    return value;
  }
  // Does nothing for a null pointer, which is how a caller declines an optional result.
  template <class T>
  void write(Address to, const T& value) const {
    if (to != 0) write_bytes(to, &value, sizeof value);
  }

  [[nodiscard]] char state() const;  // as in ps: 'R', 'S', 'Z'
  [[nodiscard]] pid_t process() const;
  [[nodiscard]] PendingSignals pending_signals() const;
  [[nodiscard]] struct stat file(int descriptor) const;  // all zero if there is none
  [[nodiscard]] std::string proc_file(const char* name) const;
  [[nodiscard]] std::uint64_t blocked_signals() const;
  [[nodiscard]] bool catches(int signal) const;  // with a handler
  [[nodiscard]] bool ignores(int signal) const;
};

}  // namespace lockstep::sim::supervisor

#endif
