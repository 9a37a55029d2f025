// Child: one process that this one started, and that ends with it: by its destructor, and by the
// kernel should this process be killed. Known by its id alone; never found by a name.
//
// Whatever Lockstep starts, it starts here: servers, tools, and copies of itself at work.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace lockstep {

// How a process ended.
struct End {
  int code = 0;    // its exit code
  int signal = 0;  // what ended it instead, or 0
  friend bool operator==(End, End) = default;
  [[nodiscard]] std::string text() const;  // "exit code 3", "signal 9"
};

// A server: in a process group of its own, so that Ctrl-C at the terminal is for this process to
// act on, with nothing on stdin.
struct Program {
  std::string path;
  std::vector<std::string> arguments;              // without the program's own name
  std::map<std::string, std::string> environment;  // all of it
  std::string output;                              // stdout and stderr are appended to this file
};

// Open files that become its stdin, stdout and stderr; they stay the caller's.
struct Streams {
  int in = 0, out = 1, err = 2;
};

class Child {
 public:
  // These throw std::runtime_error with a sentence when no process can be started.
  explicit Child(const Program& program);
  // A tool: words[0] is looked for in PATH, the environment is ours. Its exit code is no_such_tool
  // where it is not there. What ends it is SIGTERM, so that it can tidy up; the others get SIGKILL.
  explicit Child(std::vector<std::string> words, Streams streams = {});
  // A copy of this process that does `work` and ends: with exit code 0, or 70 when that throws.
  explicit Child(const std::function<void()>& work, Streams streams = {});
  ~Child();  // gone when this returns
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  [[nodiscard]] pid_t id() const { return id_; }
  void send(int signal) const;               // nothing happens once it has ended
  [[nodiscard]] std::optional<End> ended();  // nothing while it runs
  End wait();
  End kill();  // SIGKILL, and gone when this returns

  // Kills and waits for every process that this one has started and that SIGKILL would end, so that
  // their processor time counts as that of its children. Safe in a signal handler. The Child
  // objects do not learn of it, so this process must end afterwards.
  static void kill_all();

 private:
  void start(const std::string& name, const std::function<void()>& become);

  pid_t id_ = -1;
  int last_signal_;  // that it gets when it is to end with us
  std::optional<End> ended_;
};

inline constexpr int no_such_tool = 127;

}  // namespace lockstep
