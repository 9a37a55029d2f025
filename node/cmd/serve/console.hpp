// The standard output and error of a generic node that a person starts. Nobody has to read them:
// other threads do the writing, and output that waits for too long is dropped.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "node/cmd/serve/input_thread.hpp"

namespace lockstep::serve {

// Text on its way to a file. All functions may be called on any thread.
class OutputQueue {
 public:
  // Duplicates the descriptor.
  explicit OutputQueue(int file);
  // Writes the rest, unless the reader has stalled.
  ~OutputQueue();
  OutputQueue(const OutputQueue&) = delete;
  OutputQueue& operator=(const OutputQueue&) = delete;

  // Never waits. Returns false if the text is dropped.
  [[nodiscard]] bool push(std::string text);
  // Whether much is waiting for a reader that still reads.
  [[nodiscard]] bool is_behind() const;
  [[nodiscard]] int file() const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the thread, which may be stuck in the file
};

// Takes over the descriptors 1 and 2 of this process. Whatever is then written to either goes to
// the standard error, also from the state machine and its child process.
class Console {
 public:
  // Lasts until the process exits. Call it before a child process starts.
  static Console& take_over();
  ~Console();
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  // The real standard output.
  [[nodiscard]] OutputQueue& output() { return output_; }

 private:
  Console();
  void relay(std::string text);

  OutputQueue output_;
  // These are unused if the standard error is a regular file, which needs no reader.
  std::optional<OutputQueue> errors_;
  int captured_ = -1;
  std::uint64_t dropped_bytes_ = 0;  // since the latest report
  std::optional<InputThread> relay_;
};

}  // namespace lockstep::serve
