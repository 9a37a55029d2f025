// Starts a program with pipes as its standard streams, and moves bytes through the pipes.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim::supervisor {

// Throws std::system_error for errno.
[[noreturn]] void throw_errno(const char* what);

class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor();
  [[nodiscard]] int get() const { return number_; }

 private:
  int number_;
};

struct Pipe {
  Pipe();
  [[nodiscard]] bool is(const struct stat& file) const {
    return file.st_dev == identity.st_dev && file.st_ino == identity.st_ino;
  }
  Descriptor reader, writer;
  struct stat identity {};
};

// None of these functions blocks.
class StandardStreams {
 public:
  // Starts the program. `prepare` runs in the new process before the program replaces it.
  // Further commands can share the streams until the last one has been started.
  pid_t launch(const Command& command, const std::function<void()>& prepare, bool is_last = true);

  void queue(std::string_view input) { queued_ += input; }
  // Moves queued input into the pipe. Returns whether any input was moved.
  bool feed();
  // Appends the available output to the step. Returns whether there was any.
  bool drain(Step& step) const;
  [[nodiscard]] bool has_unread_input() const;
  [[nodiscard]] bool input_blocks() const;  // false if the program has set O_NONBLOCK

  // REQUIRES: the descriptor is 0, 1 or 2.
  [[nodiscard]] const Pipe& pipe(int descriptor) const {
    return descriptor == 0 ? input_ : descriptor == 1 ? output_ : errors_;
  }
  [[nodiscard]] bool is_input(const struct stat& file) const { return input_.is(file); }
  // The part of the step that collects what is written to this file, or null.
  [[nodiscard]] std::string* destination(const struct stat& file, Step& step) const {
    return output_.is(file) ? &step.output : errors_.is(file) ? &step.errors : nullptr;
  }

 private:
  Pipe input_, output_, errors_;
  std::string queued_;
  mutable bool input_is_empty_ = true;  // as last seen; only feed() can fill the pipe
};

// While this exists, orphaned descendants become our children, so that we can wait for them.
struct AdoptOrphans {
  AdoptOrphans();
  ~AdoptOrphans();
};

// "exited with code 3", for a status from waitpid().
[[nodiscard]] std::string exit_text(int status);
// Notes in the step that the program has ended with this status from waitpid().
void note_exit(int status, Step& step);
// The processor time of all threads of a process, or 0 if the process is gone.
[[nodiscard]] Duration cpu_time(pid_t process);

}  // namespace lockstep::sim::supervisor
