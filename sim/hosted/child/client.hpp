// Sends commands of the step protocol (docs/reference/step_protocol.md) to a program.
//
// Starting an interpreter takes longer than a short run. A client therefore leaves its process to
// the next client of the same program, unless the process has failed. In a campaign's worker, one
// client at a time needs no process (in_process.hpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/base/file_extension.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/hosted/child/connection.hpp"
#include "sim/hosted/child/shared_core.hpp"
#include "sim/hosted/child/spin_policy.hpp"

namespace lockstep::child {

class OwnInterpreter;

class Client {
 public:
  enum class Process : std::uint8_t {
    reused,
    unused  // no machine has taken a step in it; the library forks it from a waiting interpreter
  };

  // `busy`: many commands will follow one another without a pause.
  explicit Client(std::string program, bool busy = false, Process process = Process::reused);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Returns the result of a call that the program makes before it answers.
  using CallHandler = std::function<std::string(const hosted::JsonTree& call)>;

  // Returns a JSON object. Throws hosted::MachineFailed, also if the program reports an error.
  hosted::JsonTree ask(std::string command, const CallHandler& handle = {});
  // Shows each line to `read` first. If that returns true, the line is the answer and the result is
  // a JSON null. The line stays valid until the next command.
  using LineReader = std::function<bool(std::string_view line)>;
  hosted::JsonTree ask(std::string command, const CallHandler& handle, const LineReader& read);

  // Whether the program is the embedded Python library, which also takes batches, short steps and a
  // mailbox. Those are not part of the step protocol, because both sides always change together.
  [[nodiscard]] bool is_library() const { return is_library_; }
  // The process that was started, or 0 if the program runs in this one.
  [[nodiscard]] pid_t process() const { return connection_ ? connection_->process() : 0; }

 private:
  hosted::JsonTree ask_child(std::string command, const CallHandler& handle,
                             const LineReader& read);
  hosted::JsonTree ask_own_interpreter(std::string_view command, const CallHandler& handle,
                                       const LineReader& read);
  hosted::JsonTree exchange_lines(std::string command, Duration timeout, const LineReader& read);
  void offer_mailbox();
  void begin_turn();
  [[noreturn]] void report_timeout(Duration timeout);

  std::string program_;
  Duration timeout_;
  std::unique_ptr<Connection> connection_;
  std::optional<SharedCore> core_;
  bool ready_ = false;  // the process has answered its last command
  bool has_failed_ = false;
  bool is_library_ = sim::has_extension(program_, ".py");
  std::optional<SpinPolicy> spin_;
  std::chrono::steady_clock::time_point turn_start_ = std::chrono::steady_clock::now();
  Process process_;
  std::unique_ptr<OwnInterpreter> own_interpreter_;  // in place of the connection
};

}  // namespace lockstep::child
