#include "sim/hosted/child/in_process.hpp"

#include <dlfcn.h>
#include <signal.h>
#include <sys/time.h>
#include <sysexits.h>
#include <unistd.h>

#include <atomic>
#include <ctime>
#include <exception>
#include <fstream>
#include <utility>

#include "sim/base/file_extension.hpp"
#include "sim/base/process/child.hpp"
#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/child/client.hpp"
#include "sim/hosted/child/host_link.hpp"
#include "sim/hosted/child/interpreter.hpp"

namespace lockstep::child {
namespace {

constexpr std::uint64_t commands_before_judging_speed = 5000;

// Python allows one main interpreter in a process, and calls back through plain functions.
struct InterpreterHost {
  const InterpreterLaunch* launch = nullptr;
  const std::function<void()>* work = nullptr;
  HostLink* link = nullptr;
  char** own_environment = nullptr;
  pid_t process = 0;  // 0 until the interpreter has started
  bool is_borrowed = false, is_too_slow = false;
  Duration started;  // in processor time
  const OwnInterpreter::CallHandler* handle = nullptr;
  std::string result;  // of the latest call

  // The watchdog's signal handler shares these.
  itimerval tick = {};
  std::atomic<std::uint64_t> commands = 0, commands_at_tick = 0;
  std::atomic<bool> is_answering = false, is_ticking = false;
};
InterpreterHost interpreter_host;

[[noreturn]] void leave_run_to_child_process() {
  Child::kill_all();
  _exit(EX_TEMPFAIL);
}

Duration processor_time_so_far() {
  timespec time{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return Duration(time.tv_sec * seconds(1).ns() + time.tv_nsec);
}

// The timer stops while no command is open, so that it does not interrupt the simulator's waits.
void watch_interpreter(int /*signal*/) {
  InterpreterHost& host = interpreter_host;
  host.is_ticking = host.is_answering.load();
  if (!host.is_ticking) return;
  if (host.commands_at_tick.exchange(host.commands) == host.commands) leave_run_to_child_process();
  setitimer(ITIMER_REAL, &host.tick, nullptr);
}

bool create_watchdog() {
  struct sigaction action {};
  action.sa_handler = watch_interpreter;
  action.sa_flags = SA_RESTART;
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGALRM);
  return sigaction(SIGALRM, &action, nullptr) == 0 &&
         sigprocmask(SIG_UNBLOCK, &signals, nullptr) == 0;
}

void work_for_interpreter() noexcept {
  InterpreterHost& host = interpreter_host;
  environ = host.own_environment;  // Python has taken its copy
  host.process = getpid();
  host.started = processor_time_so_far();
  (*host.work)();
  _exit(0);  // as any worker, without Python's shutdown
}

HostLink::Line answer_interpreter(HostLink::Line call) noexcept {
  InterpreterHost& host = interpreter_host;
  try {
    if (host.handle == nullptr) leave_run_to_child_process();
    host.result = (*host.handle)({call.text, call.size});
  } catch (const std::exception&) {  // the repeated run reports it
    leave_run_to_child_process();
  }
  return {host.result.data(), host.result.size()};
}

std::vector<std::string> strings_of_process(pid_t process, const char* name) {
  std::ifstream file("/proc/" + std::to_string(process) + "/" + name, std::ios::binary);
  std::vector<std::string> strings;
  for (std::string one; std::getline(file, one, '\0');) strings.push_back(one);
  return strings;
}

std::vector<char*> null_terminated(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  for (std::string& one : strings) pointers.push_back(one.data());
  pointers.push_back(nullptr);
  return pointers;
}

// Null if the library, or the module, is missing or of another version.
HostLink* load_interpreter(const InterpreterLaunch& launch) {
  if (dlopen(launch.library.c_str(), RTLD_NOW | RTLD_GLOBAL) == nullptr) return nullptr;
  const auto version = reinterpret_cast<const char* (*)()>(dlsym(RTLD_DEFAULT, "Py_GetVersion"));
  if (version == nullptr || !std::string_view(version()).starts_with(launch.version + " "))
    return nullptr;
  void* const module = dlopen(native_module().c_str(), RTLD_NOW);
  return module == nullptr ? nullptr : static_cast<HostLink*>(dlsym(module, host_link_symbol));
}

}  // namespace

std::optional<InterpreterLaunch> find_launch(const std::string& program) {
  if (!sim::has_extension(program, ".py")) return std::nullopt;
  Client client(program);
  const JsonTree answer = client.ask(R"({"op":"interpreter"})");
  InterpreterLaunch launch{program,
                           text_at(answer, "library"),
                           text_at(answer, "version"),
                           strings_of_process(client.process(), "cmdline"),
                           strings_of_process(client.process(), "environ"),
                           Duration(integer_at(answer, "break_even", INT64_MAX))};
  // A wrapper that does not replace itself with the interpreter may run it anywhere.
  const bool is_direct = integer_at(answer, "process", 0) == client.process();
  if (!is_direct || launch.library.empty() || launch.arguments.empty() ||
      launch.environment.empty())
    return std::nullopt;
  return launch;
}

void work_within_interpreter(const InterpreterLaunch& launch, const std::function<void()>& work) {
  InterpreterHost& host = interpreter_host;
  host.link = load_interpreter(launch);
  const auto start = reinterpret_cast<int (*)(int, char**)>(dlsym(RTLD_DEFAULT, "Py_BytesMain"));
  if (host.link == nullptr || start == nullptr || !create_watchdog()) return work();
  host.launch = &launch;
  host.work = &work;
  host.link->work = work_for_interpreter;
  host.link->answer_call = answer_interpreter;
  std::vector<std::string> words = launch.arguments, variables = launch.environment;
  std::vector<char*> arguments = null_terminated(words), environment = null_terminated(variables);
  // A later setenv() may move the array that `environ` points to, so this keeps a copy.
  std::vector<char*> own;
  for (char** variable = environ; *variable != nullptr; ++variable) own.push_back(*variable);
  own.push_back(nullptr);
  host.own_environment = own.data();
  environ = environment.data();
  start(static_cast<int>(words.size()), arguments.data());
  leave_run_to_child_process();  // the interpreter has not called `work`
}

std::unique_ptr<OwnInterpreter> OwnInterpreter::borrow(const std::string& program) {
  InterpreterHost& host = interpreter_host;
  if (host.process == 0 || host.is_borrowed || host.is_too_slow ||
      program != host.launch->program || host.process != getpid())
    return nullptr;
  if (const std::uint64_t commands = host.commands; commands >= commands_before_judging_speed) {
    const Duration spent = processor_time_so_far() - host.started;
    host.is_too_slow =
        spent.ns() / static_cast<std::int64_t>(commands) > host.launch->break_even.ns();
    if (host.is_too_slow) return nullptr;
  }
  host.is_borrowed = true;
  return std::unique_ptr<OwnInterpreter>(new OwnInterpreter);
}

OwnInterpreter::~OwnInterpreter() { interpreter_host.is_borrowed = false; }

std::string_view OwnInterpreter::ask(std::string_view command, Duration timeout,
                                     const CallHandler& handle) {
  constexpr auto relaxed = std::memory_order_relaxed;
  InterpreterHost& host = interpreter_host;
  host.handle = &handle;
  host.commands.store(host.commands.load(relaxed) + 1, relaxed);
  host.is_answering.store(true, relaxed);
  std::atomic_signal_fence(std::memory_order_seq_cst);
  if (!host.is_ticking.load(relaxed)) {
    // A third of the timeout, in microseconds. Two ticks in one command end the process.
    const std::int64_t tick = timeout.ns() / 3000 + 1;
    host.tick.it_value = {tick / 1'000'000, tick % 1'000'000};
    host.is_ticking = true;
    setitimer(ITIMER_REAL, &host.tick, nullptr);
  }
  const HostLink::Line answer = host.link->answer_command({command.data(), command.size()});
  host.is_answering.store(false, relaxed);
  host.handle = nullptr;
  if (answer.text == nullptr) leave_run_to_child_process();
  return {answer.text, answer.size};
}

}  // namespace lockstep::child
