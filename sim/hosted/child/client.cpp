#include "sim/hosted/child/client.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "sim/base/debugger.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/child/interpreter.hpp"
#include "sim/hosted/child/mailbox.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::child {
namespace {

constexpr Duration startup_allowance = seconds(25);
constexpr int max_calls = 100'000;                       // before one answer
constexpr std::uint64_t commands_before_mailbox = 1000;  // fewer would not repay its set-up
// Its forks are the workers of campaigns and sweeps, which must use only one core each.
const pid_t main_process = getpid();

struct IdleProcess {
  std::string program;
  std::unique_ptr<Connection> connection;
  Client::Process kind;
};
// All of one program. A run needs up to three, for the nodes, the clients and the model, and its
// replays need up to two.
thread_local std::vector<IdleProcess> idle;

Duration step_timeout() {
  const char* const setting = std::getenv("LOCKSTEP_STEP_TIMEOUT");
  if (setting == nullptr) return seconds(5);
  const auto timeout = parse_duration(setting);
  if (timeout && *timeout > Duration(0)) return *timeout;
  throw std::runtime_error("LOCKSTEP_STEP_TIMEOUT must be a duration such as '30 s', not " +
                           sim::in_quotes(setting));
}

std::unique_ptr<Connection> start_program(const std::string& program) {
  // A fixed hash seed makes the order of Python's sets repeatable.
  if (sim::has_extension(program, ".py"))
    return std::make_unique<Connection>(interpreter_command(program),
                                        std::vector<std::string>{"PYTHONHASHSEED=0"});
  if (access(program.c_str(), X_OK) != 0)
    throw std::runtime_error("is neither a .py file nor executable; try chmod +x");
  return std::make_unique<Connection>(std::vector{program});
}

}  // namespace

Client::Client(std::string program, bool busy, Process process)
    : program_(std::move(program)), timeout_(step_timeout()), process_(process) {
  std::erase_if(idle, [&](const IdleProcess& one) {
    return one.program != program_ || !one.connection->is_ours();
  });
  const auto found = std::find_if(idle.rbegin(), idle.rend(),
                                  [&](const IdleProcess& one) { return one.kind == process; });
  ready_ = found != idle.rend();
  connection_ = ready_ ? std::move(found->connection) : start_program(program_);
  if (ready_) idle.erase(std::next(found).base());
  pid_t answering = connection_->process();
  if (is_library_ && process == Process::unused)
    answering = static_cast<pid_t>(need_integer(ask(R"({"op":"branch"})"), "process"));
  connection_->allowance().watch(answering);
  if (busy) core_.emplace(answering);
  if (busy && core_->can_separate() && getpid() == main_process) spin_.emplace();
}

// A program that has reported an error may have ended, or have damaged its memory.
Client::~Client() {
  const bool is_sound = is_library_ || (!has_failed_ && process_ == Process::reused);
  if (ready_ && is_sound) idle.push_back({std::move(program_), std::move(connection_), process_});
}

void Client::offer_mailbox() {
  auto mailbox = Mailbox::create();
  if (mailbox && boolean_at(ask(mailbox->invitation()), "accepted", false))
    connection_->use(std::move(mailbox));
}

JsonTree Client::ask(std::string command, const CallHandler& handle) {
  return ask(std::move(command), handle, {});
}

JsonTree Client::ask(std::string command, const CallHandler& handle, const LineReader& read) {
  if (is_library_ && process_ == Process::reused &&
      connection_->count_command() == commands_before_mailbox)
    offer_mailbox();
  const Duration timeout = std::exchange(ready_, false) ? timeout_ : timeout_ + startup_allowance;
  JsonTree answer = exchange_lines(std::move(command), timeout, read);
  for (int calls = 0; answer.find("call") != nullptr; ++calls) {
    const auto for_debugger = sim::Debugger::answer(text_at(answer, "call"));
    if (!for_debugger && !handle) break;
    if (calls == max_calls)
      bad_answer("more than " + std::to_string(max_calls) + " calls; look for an endless loop");
    answer = exchange_lines(for_debugger ? *for_debugger : handle(answer), timeout, read);
  }
  ready_ = true;
  if (answer.kind == JsonTree::Kind::null) return answer;
  if (const std::string error = text_at(answer, "error"); !error.empty()) {
    has_failed_ = true;
    const bool is_in_library = text_at(answer, "origin") == "library";
    throw hosted::MachineFailed(is_in_library ? hosted::library_failure : hosted::machine_failure,
                                error, text_at(answer, "details"));
  }
  return answer;
}

void Client::begin_turn() {
  Mailbox* const mailbox = connection_->mailbox();
  bool spins = false;
  if (mailbox != nullptr && spin_) {
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::nanoseconds previous = now - std::exchange(turn_start_, now);
    spins = spin_->next_turn(Duration(previous.count()));
  }
  if (mailbox != nullptr) mailbox->set_spinning(spins);
  if (spins) {
    core_->separate();
  } else if (core_) {
    core_->next_turn();
  }
}

JsonTree Client::exchange_lines(std::string command, Duration timeout, const LineReader& read) {
  begin_turn();
  if (!connection_->write_line(std::move(command), timeout)) report_timeout(timeout);
  const auto line = connection_->read_line(timeout);
  if (!line) report_timeout(timeout);
  if (read && read(*line)) return {};
  auto answer = JsonTree::parse(*line);
  if (!answer || answer->kind != JsonTree::Kind::object)
    bad_answer(sim::in_quotes(*line) + " is not a JSON object; write other output to stderr");
  return *std::move(answer);
}

// A program may answer SIGINT with an error whose details show where it was.
void Client::report_timeout(Duration timeout) {
  const Duration allowed = timeout + connection_->allowance().time();
  connection_->allowance() = {};  // the process is not used again
  kill(connection_->process(), SIGINT);
  std::string details;
  try {
    if (const auto answer = JsonTree::parse(connection_->read_line(seconds(2)).value_or("")))
      details = text_at(*answer, "details");
  } catch (const hosted::MachineFailed&) {  // the signal ended it, so there are no details
  }
  throw hosted::MachineFailed(
      hosted::machine_failure,
      "did not answer within " + to_text(allowed) +
          "; look for an endless loop or unflushed output, or raise LOCKSTEP_STEP_TIMEOUT",
      details);
}

}  // namespace lockstep::child
