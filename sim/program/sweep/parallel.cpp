#include <fmt/core.h>

#include <chrono>
#include <filesystem>
#include <thread>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/sweep/engines.hpp"

namespace lockstep::sim {
namespace {

void require_gnu_parallel() {
  set_up(Prerequisite::packages, "parallel");
  if (!is_in_path("parallel"))
    throw EngineError(
        "--engine parallel: GNU Parallel is not installed here; install the package "
        "'parallel', or omit --engine");
  if (!run_tool({"parallel", "--version"}).out.starts_with("GNU parallel"))
    throw EngineError(
        "--engine parallel: the 'parallel' found first in PATH is not GNU Parallel (moreutils has "
        "another one); install the package 'parallel'");
}

std::vector<std::string> parallel_words(const EngineTask& task, const ShardedWork& work) {
  // --plain: neither a profile nor $PARALLEL of whoever calls changes what runs. The shell is the
  // one shell_word() writes for: without its name, the account's here and there, which may be
  // another one, or none where nobody logged in.
  std::vector<std::string> words{"env", "PARALLEL_SHELL=/bin/sh", "parallel", "--plain",
                                 "--will-cite"};
  // By default, an interrupted shard would have 350 ms to write its result.
  words.insert(words.end(), {"--termseq", "TERM,5000,KILL,25"});
  if (task.jobs) words.insert(words.end(), {"--jobs", std::to_string(*task.jobs)});
  if (!task.hosts_file.empty()) {
    words.insert(words.end(), {"--sshloginfile", task.hosts_file});
  } else {
    words.insert(words.end(), {"--sshlogin", task.hosts.empty() ? ":" : task.hosts});
  }
  // A host that cannot be reached leaves its shards to the others.
  if (!task.hosts_file.empty() || !task.hosts.empty())
    words.insert(words.end(), {"--retries", "2"});
  words.push_back(work.command("{}", 1));
  return words;
}

}  // namespace

EngineAnswer perform_by_parallel(const EngineTask& task, const ShardedWork& work) {
  require_gnu_parallel();
  std::string numbers;
  for (const std::uint64_t shard : task.missing) numbers += std::to_string(shard) + "\n";
  const NotesInterrupts notes;
  const ScratchFile input(numbers);
  Child parallel(parallel_words(task, work), {.in = input.descriptor()});
  while (!parallel.ended()) {
    if (NotesInterrupts::came()) {
      parallel.send(
          SIGTERM);  // starts no more shards, and passes the signal on to the running ones
      return {true, ""};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    if (task.done) task.done(work.count_results());
  }
  return {NotesInterrupts::came(), ""};
}

}  // namespace lockstep::sim
