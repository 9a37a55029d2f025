// A child process that answers each line on its stdin with one line on its stdout.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/base/process/child.hpp"
#include "sim/hosted/child/mailbox.hpp"
#include "sim/hosted/child/size_allowance.hpp"

namespace lockstep::child {

class Connection {
 public:
  // Of a line that is no JSON object. An object may have largest_transfer() bytes.
  static constexpr std::size_t max_line_bytes = 16 << 20;

  // Each of the `variables` is NAME=VALUE. Throws std::runtime_error if no process can be started.
  explicit Connection(std::vector<std::string> command, std::vector<std::string> variables = {});
  ~Connection();  // kills the process and its process group
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Both throw hosted::MachineFailed if the process has ended or breaks the line discipline. Both
  // add allowance() to the timeout.
  // Returns false after the timeout.
  [[nodiscard]] bool write_line(std::string line, Duration timeout);
  // Returns nothing after the timeout. The line is valid until the next call.
  [[nodiscard]] std::optional<std::string_view> read_line(Duration timeout);

  // For the latest command.
  [[nodiscard]] SizeAllowance& allowance() { return allowance_; }

  // Passes all further lines through a mailbox that the process has accepted.
  void use(std::unique_ptr<Mailbox> mailbox) { mailbox_ = std::move(mailbox); }
  [[nodiscard]] Mailbox* mailbox() const { return mailbox_.get(); }
  // Returns the number of commands so far, from all clients of this process.
  std::uint64_t count_command() { return ++commands_; }

  [[nodiscard]] pid_t process() const { return process_->id(); }
  // False in a forked copy of the process that started the child.
  [[nodiscard]] bool is_ours() const;

 private:
  struct Pipe {
    Pipe();
    ~Pipe();
    Pipe(const Pipe&) = delete;
    Pipe& operator=(const Pipe&) = delete;
    int reader, writer;
  };

  [[nodiscard]] bool has_ended() const;
  [[nodiscard]] bool may_wait(Duration left) const;
  [[nodiscard]] bool wait_for(int file, short event, Duration& left);
  [[nodiscard]] std::optional<std::string_view> read_pipe(Duration timeout);
  End kill_group();
  [[noreturn]] void report_end();

  // Both ends of the input stay open here, so that a write never raises SIGPIPE.
  Pipe input_, output_;
  pid_t owner_;
  std::unique_ptr<Child> process_;
  bool killed_ = false;
  std::string line_;
  std::unique_ptr<Mailbox> mailbox_;
  std::uint64_t commands_ = 0;
  SizeAllowance allowance_;
};

}  // namespace lockstep::child
