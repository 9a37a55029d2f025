// Cleans up after this process, even if it is killed.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>

#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::supervisor {

// Calls `clean` once, with all notes: in its destructor, or else in a waiting child process.
class Cleaner {
 public:
  using Clean = std::function<void(std::string_view notes)>;

  explicit Cleaner(Clean clean);  // throws std::system_error
  ~Cleaner();
  Cleaner(const Cleaner&) = delete;
  Cleaner& operator=(const Cleaner&) = delete;

  void note(std::string_view bytes);

 private:
  [[noreturn]] void await_end_of_parent(const Pipe& closed);

  Clean clean_;
  std::string notes_;
  Pipe lifeline_;
  pid_t child_ = -1;
};

}  // namespace lockstep::sim::supervisor
