// Shared memory through which this process and the Python library pass one line back and forth.
// A turn costs about a third less than with pipes. The package's mailbox.py is the other side.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace lockstep::child {

class Mailbox {
 public:
  // Null if the system refuses shared memory.
  [[nodiscard]] static std::unique_ptr<Mailbox> create();
  ~Mailbox();
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  // The command that invites the library to use this mailbox.
  [[nodiscard]] std::string invitation() const;

  // Lets both sides poll for a moment before they sleep. That needs two cores.
  void set_spinning(bool spins);

  // Returns false if the line is too long. The library then expects the line on its stdin.
  [[nodiscard]] bool post(std::string_view line);
  // Returns nothing after the timeout or a signal, and an empty line if the answer comes on the
  // library's stdout. The line is valid until the next post().
  [[nodiscard]] std::optional<std::string_view> take(Duration timeout);

 private:
  struct Memory;
  Mailbox() = default;
  [[nodiscard]] bool wait(Duration timeout);

  int file_ = -1;
  Memory* memory_ = nullptr;
  std::size_t answer_offset_ = 0;  // the answer follows the command
};

}  // namespace lockstep::child
