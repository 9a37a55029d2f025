// A child process whose standard input and output are connected to this process, and whose
// standard error is appended to a file.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sim/process/child.hpp"

namespace lockstep::real {

class PipedProcess {
 public:
  // Throws RunFailed.
  PipedProcess(std::vector<std::string> command, std::filesystem::path log);
  // Closes the child's input, which tells it to exit, and kills it if it does not.
  ~PipedProcess();
  PipedProcess(const PipedProcess&) = delete;
  PipedProcess& operator=(const PipedProcess&) = delete;

  // Does nothing if the child has ended. read() then reports the end.
  void write(std::string_view bytes) const;
  // Waits for output and appends it to `received`. Returns false at the end of the output.
  bool read();
  [[nodiscard]] bool is_open() const { return open_; }
  [[nodiscard]] int descriptor() const { return descriptor_; }

  // REQUIRES: !is_open().
  [[nodiscard]] End wait() { return child_->wait(); }
  // The end of the log as ": text", or an empty string.
  [[nodiscard]] std::string last_words() const;

  std::string received;

 private:
  std::filesystem::path log_;
  int descriptor_ = -1;
  std::optional<Child> child_;
  bool open_ = true;
};

}  // namespace lockstep::real
