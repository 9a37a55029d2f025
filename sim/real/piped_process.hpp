// A child process whose standard input and output are connected to this process, and whose
// standard error is appended to a file. A child that makes a call wait for `timeout` without any
// progress is killed.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/base/process/child.hpp"

namespace lockstep::real {

// Returns the last line of a log as ": text", or an empty string.
[[nodiscard]] std::string last_words_in(const std::filesystem::path& log);

class PipedProcess {
 public:
  // Throws RunFailed.
  PipedProcess(std::vector<std::string> command, std::filesystem::path log, Duration timeout);
  // Closes the child's input, which tells it to exit, and kills it if it does not.
  ~PipedProcess();
  PipedProcess(const PipedProcess&) = delete;
  PipedProcess& operator=(const PipedProcess&) = delete;

  // Does nothing if the child has ended. read() then reports the end.
  void write(std::string_view bytes);
  // Waits for output and appends it to `received`. Returns false at the end of the output.
  bool read();
  [[nodiscard]] bool is_open() const { return open_; }
  [[nodiscard]] bool timed_out() const { return timed_out_; }
  [[nodiscard]] int descriptor() const { return descriptor_; }

  // REQUIRES: !is_open().
  [[nodiscard]] End wait();
  [[nodiscard]] std::string last_words() const { return last_words_in(log_); }

  std::string received;

 private:
  bool await(short event);
  void give_up();

  std::filesystem::path log_;
  Duration timeout_;
  int descriptor_ = -1;
  std::optional<Child> child_;
  bool open_ = true, timed_out_ = false;
};

}  // namespace lockstep::real
