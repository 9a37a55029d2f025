#include "sim/program/common/worker_pool.hpp"

#include <doctest/doctest.h>
#include <signal.h>
#include <unistd.h>

#include <set>
#include <stdexcept>

using namespace lockstep::sim;
using namespace std::chrono_literals;

namespace {

std::string work(const std::string& task) {
  if (task == "throw") throw std::runtime_error("as told");
  if (task == "die") raise(SIGKILL);
  if (task == "hang") pause();
  for (; task == "crawl"; usleep(1000)) Heartbeat::current->beat();
  if (task == "hoard") return std::string(std::size_t{1} << 30, 'x').substr(0, 1);
  return task + "!";
}

}  // namespace

TEST_CASE("many large tasks with large answers do not block both ends of the socket") {
  WorkerPool pool([](const std::string& task) { return task + task; }, 1, {});
  const auto task_of = [](std::uint64_t number) {
    return std::string(number < 100 ? 10 : 30'000, static_cast<char>('a' + number % 26));
  };
  for (std::uint64_t number = 0; number < 300; ++number) pool.give(number, task_of(number));
  for (std::uint64_t number = 0; number < 300;) {
    const auto answer = pool.take(std::chrono::milliseconds(200));
    if (!answer) continue;
    REQUIRE(answer->number == number);
    CHECK((answer->text == task_of(number) + task_of(number)));
    ++number;
  }
}

TEST_CASE("a pool answers every task once, and is open until the last answer is taken") {
  for (int round = 0; round < 200; ++round) {
    WorkerPool pool(work, 1, {.patience = 60s});
    std::set<std::uint64_t> numbers;
    for (std::uint64_t n = 1; n <= 5; ++n) pool.give(n, "task");
    while (pool.open() > 0) {
      const auto answer = pool.take(1s);
      if (!answer) continue;
      CHECK(answer->kind == WorkerAnswer::Kind::answered);
      CHECK(answer->text == "task!");
      CHECK(numbers.insert(answer->number).second);
    }
    REQUIRE(numbers.size() == 5);
  }
}

TEST_CASE("a task that fails under a host is repeated without one") {
  for (const std::string failure : {"throw", "die", "hang"}) {
    bool is_hosted = false;  // each worker has its own copy
    const auto host = [&](const std::function<void()>& loop) {
      is_hosted = true;
      loop();
    };
    const auto perform = [&](const std::string& task) { return is_hosted ? work(task) : "plain"; };
    WorkerPool pool(perform, 1, {.patience = failure == "hang" ? 1s : 60s}, host);
    pool.give(1, failure);
    pool.give(2, "a");
    for (std::uint64_t expected = 1; expected <= 2;) {
      const auto answer = pool.take(1s);
      if (!answer) continue;
      CHECK(answer->number == expected++);
      CHECK(answer->text == "plain");
    }
    CHECK(pool.open() == 0);
  }
}

TEST_CASE("a task that throws or ends its process costs itself alone") {
  WorkerPool pool(work, 2, {.patience = 60s});
  pool.give(1, "throw");
  pool.give(2, "die");
  pool.give(3, "a");
  pool.give(4, "b");
  std::set<std::uint64_t> numbers;
  while (pool.open() > 0) {
    const auto answer = pool.take(1s);
    if (!answer) continue;
    numbers.insert(answer->number);
    if (answer->number == 1) {
      CHECK(answer->kind == WorkerAnswer::Kind::failed);
      CHECK(answer->text == "as told");
    } else if (answer->number == 2) {
      CHECK(answer->kind == WorkerAnswer::Kind::died);
      CHECK(answer->signal == SIGKILL);
    } else {
      CHECK(answer->kind == WorkerAnswer::Kind::answered);
    }
  }
  CHECK(numbers == std::set<std::uint64_t>{1, 2, 3, 4});
}

// The address sanitizer ends a process that asks for too much, with a report.
#ifndef __SANITIZE_ADDRESS__
TEST_CASE("a worker may add so much memory to what it begins with, and no more") {
  WorkerPool pool(work, 1, {.patience = 60s, .memory = std::uint64_t{256} << 20});
  pool.give(1, "hoard");
  pool.give(2, "a");
  const auto refused = pool.take(60s);
  REQUIRE(refused);
  CHECK(refused->kind == WorkerAnswer::Kind::failed);
  CHECK(refused->text.starts_with("out of memory (a run may use up to "));
  const auto answered = pool.take(60s);
  REQUIRE(answered);
  CHECK(answered->text == "a!");
}
#endif

TEST_CASE("a task that never ends is ended, and the next one is done") {
  WorkerPool pool(work, 1, {.patience = 1s});
  pool.give(1, "hang");
  pool.give(2, "a");
  const auto hung = pool.take(60s);
  REQUIRE(hung);
  CHECK(hung->number == 1);
  CHECK(hung->kind == WorkerAnswer::Kind::hung);
  const auto answered = pool.take(60s);
  REQUIRE(answered);
  CHECK(answered->text == "a!");
}

TEST_CASE("jobs are answered by their numbers, and one that dies costs itself alone") {
  Jobs jobs;
  for (std::uint64_t number = 1; number <= 20; ++number) jobs.numbers.push_back(number);
  jobs.workers = 3;
  jobs.perform = [](std::uint64_t number) {
    return work(number == 7 ? "die" : number == 9 ? "throw" : std::to_string(number));
  };
  for (const bool process_each : {false, true}) {
    jobs.process_each = process_each;
    std::uint64_t done = 0;
    const JobResults results = run_jobs(jobs, [&](std::uint64_t count) { done = count; });
    CHECK(results.answers.size() == 18);
    CHECK(results.answers.at(20) == "20!");
    CHECK(results.answered == 18);
    CHECK(done == 18);
    CHECK_FALSE(results.interrupted);
    const std::set<std::string> errors(results.errors.begin(), results.errors.end());
    CHECK(errors ==
          std::set<std::string>{"run 7: its process was ended by signal 9", "run 9: as told"});
  }
}

TEST_CASE("a task with a heartbeat outlasts the patience, and ends at the time limit") {
  WorkerPool pool(work, 2, {.patience = 2s, .time_limit = 3s});
  pool.give(0, "hang");
  pool.give(1, "crawl");
  while (pool.open() > 0) {
    const auto answer = pool.take(60s);
    REQUIRE(answer);
    CHECK(answer->kind == WorkerAnswer::Kind::hung);
    CHECK(answer->progressing == (answer->number == 1));
  }
}

TEST_CASE("a process of its own for each job is another one every time") {
  Jobs jobs;
  jobs.numbers = {1, 2, 3, 4};
  jobs.process_each = true;
  jobs.perform = [](std::uint64_t) { return std::to_string(getpid()); };
  std::set<std::string> processes;
  jobs.take = [&](std::uint64_t, std::string text, bool) { processes.insert(std::move(text)); };
  const JobResults results = run_jobs(jobs, [](std::uint64_t) {});
  CHECK(processes.size() == 4);
  CHECK(results.answers.empty());
}

TEST_CASE("an interrupt ends the jobs, and what was answered is there") {
  Jobs jobs;
  jobs.numbers = {1, 2};
  jobs.perform = [](std::uint64_t number) { return work(number == 2 ? "hang" : "a"); };
  const JobResults results = run_jobs(jobs, [](std::uint64_t count) {
    if (count == 1) raise(SIGINT);
  });
  CHECK(results.interrupted);
  CHECK(results.answers == std::map<std::uint64_t, std::string>{{1, "a!"}});
}
