// WorkerPool: worker processes that take one task at a time, each a text that is answered with a
// text. A task that ends its process, or never ends, costs itself alone: its answer says what
// happened, and another process takes the place.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/process/child.hpp"
#include "sim/base/process/heartbeat.hpp"

namespace lockstep::sim {

struct WorkerAnswer {
  enum class Kind : std::uint8_t {
    answered,
    failed,  // it threw; `text` is what
    died,    // `signal` ended its process
    hung     // it was ended after the pool's patience
  };
  std::uint64_t number = 0;
  Kind kind = Kind::answered;
  std::string text;
  int signal = 0;
  bool progressing = false;  // with `hung`: the task was only slow, and reached the time limit
};

struct WorkerLimits {
  std::optional<std::chrono::seconds> patience;  // with one task
  // What one worker may add to the memory it begins with, in bytes; asking for more throws
  // std::bad_alloc.
  std::optional<std::uint64_t> memory = std::uint64_t{4} << 30;
  bool process_each =
      false;  // a process of its own for every task: SimGrid's engine serves one run
  // For one task. If this is set, each beat of the worker's Heartbeat renews the patience.
  std::optional<std::chrono::seconds> time_limit = {};
};

class WorkerPool {
 public:
  using Work = std::function<std::string(const std::string& task)>;
  using Clock = std::chrono::steady_clock;

  // Throws std::runtime_error when no process can be started.
  WorkerPool(Work work, unsigned workers, WorkerLimits limits);
  // A host calls a worker's loop in a way that is faster, but reports failures less well. After the
  // first task that throws, dies or stalls, the task is repeated, and new workers have no host.
  using Host = std::function<void(const std::function<void()>& loop)>;
  WorkerPool(Work work, unsigned workers, WorkerLimits limits, Host host);
  ~WorkerPool();  // ends them
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  void give(std::uint64_t number, std::string task);
  // Tasks whose answers were not taken yet, and how many are wanted so that no worker waits.
  [[nodiscard]] std::size_t open() const { return waiting_.size() + taken_ + answers_.size(); }
  [[nodiscard]] std::size_t wanted() const { return workers_.size() * 2; }
  // An answer, as soon as there is one; nothing when `wait` is over or nothing is open.
  std::optional<WorkerAnswer> take(std::chrono::milliseconds wait);
  // Forgets what is open; workers in the middle of something are replaced.
  void clear();
  // REQUIRES: the pool was created with a time limit.
  void set_time_limit(std::chrono::seconds limit) { limits_.time_limit = limit; }

 private:
  struct Task {
    std::uint64_t number;
    std::string text;
  };
  struct Worker {
    std::unique_ptr<Child> process;
    int file = -1;
    std::string input;
    std::deque<Task> tasks;  // the first one is being worked on
    Clock::time_point since;
    std::size_t ahead = 2;  // so many tasks it may have
    std::unique_ptr<Heartbeat> heartbeat;
    std::uint64_t beats = 0;
    Clock::time_point last_beat;
    bool is_hosted = false;
  };

  void start(Worker& worker);
  End stop(Worker& worker);
  void serve(int file) const;
  void perform_tasks(int file) const;
  void repeat_without_host(Worker& worker);
  void hand_out();
  void read_from(Worker& worker);
  void take_answers(Worker& worker);
  void lose(Worker& worker, WorkerAnswer::Kind kind);
  void end_the_hung();

  Work work_;
  WorkerLimits limits_;
  std::vector<Worker> workers_;
  std::deque<Task> waiting_;
  std::deque<WorkerAnswer> answers_;
  std::size_t taken_ = 0;  // tasks that workers have
  Host host_;
};

// Many independent jobs, all of them known at the beginning.
struct Jobs {
  std::vector<std::uint64_t> numbers;                 // which
  std::function<std::string(std::uint64_t)> perform;  // in a worker process
  // In this process, of each answer as it comes, which is not kept then; `failed`: it is an error's
  // text, which is kept as well. May be empty.
  std::function<void(std::uint64_t, std::string text, bool failed)> take = {};
  bool process_each = false;
  unsigned workers = 1;
};

struct JobResults {
  std::map<std::uint64_t, std::string> answers;  // none where Jobs::take took them
  std::uint64_t answered = 0;
  std::vector<std::string> errors;  // one line each, with the job's number
  bool interrupted = false;         // SIGINT or SIGTERM came; the answers so far are here
};

// `done` is called in this process with the number of answers so far.
[[nodiscard]] JobResults run_jobs(const Jobs& jobs, const std::function<void(std::uint64_t)>& done);

}  // namespace lockstep::sim
