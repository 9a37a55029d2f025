// Sends commands of the step protocol (docs/reference/step_protocol.md) to a program.
//
// Starting an interpreter takes longer than a short run. A client therefore leaves its process to
// the next client of the same program, unless the process has failed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/child/connection.hpp"
#include "sim/hosted/child/shared_core.hpp"

namespace lockstep::child {

class Client {
 public:
  // `busy`: many commands will follow one another without a pause.
  explicit Client(std::string program, bool busy = false);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Returns the result of a call that the program makes before it answers.
  using CallHandler = std::function<std::string(const hosted::JsonTree& call)>;

  // Returns a JSON object. Throws hosted::MachineFailed, also if the program reports an error.
  hosted::JsonTree ask(std::string command, const CallHandler& handle = {});

 private:
  hosted::JsonTree exchange_lines(std::string command, Duration timeout);
  [[noreturn]] void report_timeout(Duration timeout);

  std::string program_;
  Duration timeout_;
  std::unique_ptr<Connection> connection_;
  std::optional<SharedCore> core_;
  bool ready_ = false;  // the process has answered its last command
};

}  // namespace lockstep::child
