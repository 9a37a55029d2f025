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
#include "sim/hosted/child/in_process.hpp"
#include "sim/hosted/child/interpreter.hpp"
#include "sim/hosted/child/mailbox.hpp"
#include "sim/hosted/child/substitute.hpp"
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
    return std::make_unique<Connection>(
        interpreter_command(program),
        std::vector<std::string>{"PYTHONHASHSEED=0", "LOCKSTEP_NATIVE=" + native_module()});
  if (access(program.c_str(), X_OK) != 0)
    throw std::runtime_error("is neither a .py file nor executable; try chmod +x");
  const char* const substitute = std::getenv(substitute_variable);
  return std::make_unique<Connection>(
      std::vector<std::string>{substitute != nullptr ? substitute : program});
}

// A JSON null if `read` takes the line.
JsonTree parse_answer(std::string_view line, const Client::LineReader& read) {
  if (read && read(line)) return {};
  auto answer = JsonTree::parse(line);
  if (!answer || answer->kind != JsonTree::Kind::object)
    bad_answer(sim::in_quotes(line) + " is not a JSON object; write other output to stderr");
  return *std::move(answer);
}

// Nothing if the line is no call that can be answered. `calls` counts the earlier ones.
std::optional<std::string> answer_to_call(const JsonTree& line, int calls,
                                          const Client::CallHandler& handle) {
  if (line.find("call") == nullptr) return std::nullopt;
  auto for_debugger = sim::Debugger::answer(text_at(line, "call"));
  if (!for_debugger && !handle) return std::nullopt;
  if (calls == max_calls)
    bad_answer("more than " + std::to_string(max_calls) + " calls; look for an endless loop");
  return for_debugger ? *std::move(for_debugger) : handle(line);
}

}  // namespace

Client::Client(std::string program, bool busy, Process process)
    : program_(std::move(program)), timeout_(step_timeout()), process_(process) {
  if (process == Process::reused) own_interpreter_ = OwnInterpreter::borrow(program_);
  if (own_interpreter_) return;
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
  JsonTree answer = own_interpreter_ ? ask_own_interpreter(command, handle, read)
                                     : ask_child(std::move(command), handle, read);
  if (answer.kind == JsonTree::Kind::null) return answer;
  if (const std::string error = text_at(answer, "error"); !error.empty()) {
    has_failed_ = true;
    const bool is_in_library = text_at(answer, "origin") == "library";
    const char* const rule = is_in_library ? hosted::library_failure : hosted::machine_failure;
    throw hosted::MachineFailed(rule, error, text_at(answer, "details"), text_at(answer, "cause"),
                                true);
  }
  return answer;
}

JsonTree Client::ask_child(std::string command, const CallHandler& handle, const LineReader& read) {
  if (is_library_ && process_ == Process::reused &&
      connection_->count_command() == commands_before_mailbox)
    offer_mailbox();
  const Duration timeout = std::exchange(ready_, false) ? timeout_ : timeout_ + startup_allowance;
  JsonTree answer = exchange_lines(std::move(command), timeout, read);
  // NOLINTNEXTLINE(bugprone-use-after-move): each turn declares a new result
  for (int calls = 0; auto result = answer_to_call(answer, calls, handle); ++calls)
    answer = exchange_lines(*std::move(result), timeout, read);
  ready_ = true;
  return answer;
}

JsonTree Client::ask_own_interpreter(std::string_view command, const CallHandler& handle,
                                     const LineReader& read) {
  int calls = 0;
  const auto answer_call = [&](std::string_view call) {
    return answer_to_call(parse_answer(call, {}), calls++, handle).value();
  };
  return parse_answer(own_interpreter_->ask(command, timeout_, std::cref(answer_call)), read);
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
  return parse_answer(*line, read);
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
