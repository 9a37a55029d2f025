#include "sim/program/common/worker_pool.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cinttypes>
#include <cstdio>
#include <cstring>
#include <stdexcept>
#include <thread>

#include "sim/base/process/socket_io.hpp"
#include "sim/program/common/interrupts.hpp"

namespace lockstep::sim {
namespace {

constexpr std::chrono::milliseconds between_looks{200};  // at how long tasks take
constexpr std::chrono::milliseconds time_to_end{500};    // for a worker that ends its children

// A worker has the next task when it answers the last one, and of short ones so many that it need
// not wait for this process to get a processor. Of long ones few, so that none is left with many.
constexpr std::size_t most_ahead = 64;
constexpr std::chrono::microseconds work_ahead{10'000};
// Tasks beyond the second must fit into the socket, or both processes could block while sending.
constexpr std::size_t most_bytes_ahead = 64 * 1024;

struct TaskHeader {
  std::uint64_t number;
  std::uint64_t length;
  std::uint64_t failed;
};

// In bytes: what is mapped, which with the address sanitizer is terabytes before anything is asked
// for.
std::uint64_t address_space() {
  std::uint64_t pages = 0;
  if (std::FILE* const file = std::fopen("/proc/self/statm", "r")) {
    if (std::fscanf(file, "%" SCNu64, &pages) != 1) pages = 0;
    std::fclose(file);
  }
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

// The time of a process counts for its ancestors only if its parent waits for it.
void end_worker_and_children(int /*signal*/) {
  Child::kill_all();
  raise(SIGKILL);
}

std::string packed(std::uint64_t number, const std::string& text, bool failed) {
  const TaskHeader header{number, text.size(), failed ? 1u : 0u};
  std::string bytes(reinterpret_cast<const char*>(&header), sizeof header);
  return bytes + text;
}

// Reads a batch of tasks with one system call.
class TaskInput {
 public:
  explicit TaskInput(int file) : file_(file) {}

  // Returns false if the other end is gone.
  bool take(char* data, std::size_t size) {
    while (size > 0) {
      if (unread_.empty()) {
        const ssize_t got = read(file_, buffer_.data(), buffer_.size());
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return false;
        unread_ = {buffer_.data(), static_cast<std::size_t>(got)};
      }
      const std::size_t copied = unread_.copy(data, size);
      unread_.remove_prefix(copied);
      data += copied;
      size -= copied;
    }
    return true;
  }

 private:
  int file_;
  std::vector<char> buffer_ = std::vector<char>(most_bytes_ahead);
  std::string_view unread_;
};

}  // namespace

WorkerPool::WorkerPool(Work work, unsigned workers, WorkerLimits limits)
    : WorkerPool(std::move(work), workers, limits, {}) {}

WorkerPool::WorkerPool(Work work, unsigned workers, WorkerLimits limits, Host host)
    : work_(std::move(work)), limits_(limits), workers_(workers), host_(std::move(host)) {
  for (Worker& worker : workers_) start(worker);
}

WorkerPool::~WorkerPool() {
  for (Worker& worker : workers_) stop(worker);
}

void WorkerPool::start(Worker& worker) {
  if (limits_.time_limit) worker.heartbeat = std::make_unique<Heartbeat>();
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::runtime_error(std::string("cannot make a socket: ") + std::strerror(errno));
  worker.file = ends[0];
  worker.is_hosted = host_ != nullptr;
  worker.since = Clock::now();
  worker.process = std::make_unique<Child>([&] {
    for (const Worker& other : workers_) {
      if (other.file >= 0) close(other.file);
    }
    Heartbeat::current = worker.heartbeat.get();
    serve(ends[1]);
  });
  close(ends[1]);
}

// What it had to do is forgotten.
End WorkerPool::stop(Worker& worker) {
  if (!worker.process) return {};
  worker.process->send(SIGUSR2);
  pollfd hang_up{worker.file, 0, 0};
  poll(&hang_up, 1, static_cast<int>(time_to_end.count()));
  const End end = worker.process->kill();
  close(worker.file);
  worker = Worker{};
  return end;
}

void WorkerPool::serve(int file) const {
  signal(SIGINT, SIG_IGN);  // the parent decides; it ends us
  signal(SIGTERM, SIG_DFL);
  signal(SIGUSR2, end_worker_and_children);
  if (limits_.memory) {
    const std::uint64_t most = address_space() + *limits_.memory;
    const rlimit memory{most, most};
    setrlimit(RLIMIT_AS, &memory);
  }
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  if (!host_) return perform_tasks(file);
  pollfd first_task{file, POLLIN, 0};  // a worker that gets none need not start its host
  poll(&first_task, 1, -1);
  host_([&] { perform_tasks(file); });
}

void WorkerPool::perform_tasks(int file) const {
  TaskHeader header{};
  std::string task;
  TaskInput input(file);
  while (input.take(reinterpret_cast<char*>(&header), sizeof header)) {
    task.resize(header.length);
    if (!input.take(task.data(), task.size())) break;
    std::string answer;
    try {
      answer = packed(header.number, work_(task), false);
    } catch (const std::bad_alloc&) {
      if (host_) end_worker_and_children(0);
      const std::string limit = limits_.memory ? " (a run may use up to " +
                                                     std::to_string(*limits_.memory >> 20) + " MiB)"
                                               : "";
      answer = packed(
          header.number,
          "out of memory" + limit + "; use fewer nodes, a shorter duration or a smaller workload",
          true);
    } catch (const std::exception& error) {
      if (host_) end_worker_and_children(0);
      answer = packed(header.number, error.what(), true);
    }
    if (!send_whole(file, answer)) break;
  }
}

void WorkerPool::give(std::uint64_t number, std::string task) {
  waiting_.push_back({number, std::move(task)});
}

void WorkerPool::hand_out() {
  if (waiting_.empty()) return;
  const std::size_t rounds = limits_.process_each ? 1 : most_ahead;
  std::vector<std::string> batches(workers_.size());
  for (std::size_t round = 1; round <= rounds && !waiting_.empty(); ++round) {
    for (std::size_t w = 0; w < workers_.size() && !waiting_.empty(); ++w) {
      Worker& worker = workers_[w];
      if (worker.tasks.size() >= std::min(round, worker.ahead)) continue;
      std::size_t bytes = waiting_.front().text.size();
      for (const Task& task : worker.tasks) bytes += task.text.size();
      if (worker.tasks.size() >= 2 && bytes > most_bytes_ahead) continue;
      if (worker.tasks.empty()) worker.since = Clock::now();
      worker.tasks.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
      ++taken_;
      const Task& task = worker.tasks.back();
      batches[w] += packed(task.number, task.text, false);
    }
  }
  // When a worker has died meanwhile, reading from it tells.
  for (std::size_t w = 0; w < workers_.size(); ++w) (void)send_whole(workers_[w].file, batches[w]);
}

void WorkerPool::take_answers(Worker& worker) {
  TaskHeader header{};
  while (worker.input.size() >= sizeof header) {
    std::memcpy(&header, worker.input.data(), sizeof header);
    if (worker.input.size() < sizeof header + header.length) return;
    WorkerAnswer answer;
    answer.number = header.number;
    answer.kind = header.failed != 0 ? WorkerAnswer::Kind::failed : WorkerAnswer::Kind::answered;
    answer.text = worker.input.substr(sizeof header, header.length);
    worker.input.erase(0, sizeof header + header.length);
    worker.tasks.pop_front();
    worker.since = Clock::now();
    --taken_;
    answers_.push_back(std::move(answer));
    if (!limits_.process_each) continue;
    stop(worker);
    return start(worker);
  }
}

void WorkerPool::repeat_without_host(Worker& worker) {
  host_ = nullptr;
  taken_ -= worker.tasks.size();
  waiting_.insert(waiting_.begin(), std::make_move_iterator(worker.tasks.begin()),
                  std::make_move_iterator(worker.tasks.end()));
  stop(worker);
  start(worker);
}

// Its first task is to blame; the others were not begun.
void WorkerPool::lose(Worker& worker, WorkerAnswer::Kind kind) {
  std::deque<Task> tasks = std::move(worker.tasks);
  taken_ -= tasks.size();
  const End end = stop(worker);
  if (!tasks.empty()) {
    WorkerAnswer answer{tasks.front().number, kind, {}, end.signal};
    if (kind == WorkerAnswer::Kind::died && end.signal == 0) {
      answer.kind = WorkerAnswer::Kind::failed;
      answer.text = "its process ended with " + end.text();
    }
    answers_.push_back(std::move(answer));
    tasks.pop_front();
  }
  waiting_.insert(waiting_.begin(), std::make_move_iterator(tasks.begin()),
                  std::make_move_iterator(tasks.end()));
  start(worker);
}

void WorkerPool::read_from(Worker& worker) {
  char buffer[65536];
  const ssize_t got = read(worker.file, buffer, sizeof buffer);
  if (got < 0 && errno == EINTR) return;
  if (got <= 0 && worker.is_hosted) return repeat_without_host(worker);
  if (got <= 0) return lose(worker, WorkerAnswer::Kind::died);
  worker.input.append(buffer, static_cast<std::size_t>(got));
  const auto before = worker.since;
  const std::size_t tasks = worker.tasks.size();
  take_answers(worker);
  if (limits_.process_each || worker.tasks.size() == tasks) return;
  const auto each = (worker.since - before) / static_cast<int>(tasks - worker.tasks.size());
  const auto fit = work_ahead / std::max<Clock::duration>(each, std::chrono::microseconds(1));
  worker.ahead = std::clamp<std::size_t>(static_cast<std::size_t>(fit), 2, most_ahead);
}

void WorkerPool::end_the_hung() {
  for (Worker& worker : workers_) {
    if (worker.tasks.empty()) continue;
    const auto now = Clock::now();
    if (worker.heartbeat && worker.heartbeat->count() != worker.beats) {
      worker.beats = worker.heartbeat->count();
      worker.last_beat = now;
    }
    const bool stalled =
        limits_.patience && now - std::max(worker.since, worker.last_beat) > *limits_.patience;
    const bool slow = limits_.time_limit && now - worker.since > *limits_.time_limit;
    if (!stalled && !slow) continue;
    if (stalled && worker.is_hosted) {
      repeat_without_host(worker);
      continue;
    }
    lose(worker, WorkerAnswer::Kind::hung);
    answers_.back().progressing = !stalled;
  }
}

std::optional<WorkerAnswer> WorkerPool::take(std::chrono::milliseconds wait) {
  const auto until = Clock::now() + wait;
  while (answers_.empty() && open() > 0) {
    hand_out();
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(until - Clock::now());
    if (left.count() < 0) return std::nullopt;
    const auto until_next_look = std::min(left, between_looks);
    std::vector<pollfd> files;
    for (const Worker& worker : workers_) files.push_back({worker.file, POLLIN, 0});
    // Waking for each answer would take a third as long as a short task. While all workers have
    // many tasks, their answers gather for a quarter of the time that these tasks should take.
    std::chrono::microseconds nap{2000};
    for (const Worker& worker : workers_) {
      const auto tasks = static_cast<int>(worker.tasks.size() < 4 ? 0 : worker.tasks.size());
      nap = std::min(nap, work_ahead * tasks / static_cast<int>(4 * worker.ahead));
    }
    if (nap.count() > 0 && poll(files.data(), files.size(), 0) == 0)
      std::this_thread::sleep_for(nap);
    if (poll(files.data(), files.size(), static_cast<int>(until_next_look.count())) < 0)
      return std::nullopt;
    for (std::size_t w = 0; w < workers_.size(); ++w) {
      if (files[w].revents != 0) read_from(workers_[w]);
    }
    end_the_hung();
  }
  if (answers_.empty()) return std::nullopt;
  WorkerAnswer answer = std::move(answers_.front());
  answers_.pop_front();
  return answer;
}

void WorkerPool::clear() {
  waiting_.clear();
  answers_.clear();
  for (Worker& worker : workers_) {
    if (worker.tasks.empty()) continue;
    stop(worker);
    start(worker);
  }
  taken_ = 0;
}

namespace {

void take_job(const Jobs& jobs, WorkerAnswer answer, JobResults& results) {
  const bool failed = answer.kind != WorkerAnswer::Kind::answered;
  if (answer.kind == WorkerAnswer::Kind::died)
    answer.text = "its process was ended by " + End{0, answer.signal}.text();
  if (failed) results.errors.push_back(fmt::format("run {}: {}", answer.number, answer.text));
  results.answered += failed ? 0 : 1;
  if (jobs.take) {
    jobs.take(answer.number, std::move(answer.text), failed);
  } else if (!failed) {
    results.answers.emplace(answer.number, std::move(answer.text));
  }
}

}  // namespace

JobResults run_jobs(const Jobs& jobs, const std::function<void(std::uint64_t)>& done) {
  const NotesInterrupts notes;
  const auto work = [&](const std::string& task) { return jobs.perform(std::stoull(task)); };
  const WorkerLimits limits{
      .patience = {}, .memory = std::nullopt, .process_each = jobs.process_each};
  WorkerPool pool(work, jobs.workers, limits);
  JobResults results;
  auto next = jobs.numbers.begin();
  while (!NotesInterrupts::came()) {
    for (; next != jobs.numbers.end() && pool.open() < pool.wanted() * most_ahead; ++next)
      pool.give(*next, std::to_string(*next));
    if (pool.open() == 0) break;
    if (auto answer = pool.take(std::chrono::milliseconds(200)))
      take_job(jobs, std::move(*answer), results);
    done(results.answered);
  }
  results.interrupted = NotesInterrupts::came();
  return results;
}

}  // namespace lockstep::sim
