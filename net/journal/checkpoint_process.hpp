// Writes a checkpoint from a forked process, which sees the memory as it was at the fork. The node
// pauses only for the fork, so a large state does not make it miss heartbeats.
//
// The child allocates memory. POSIX does not promise that this works after a threaded process
// forks, although glibc does, so a child that makes no progress is killed.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>

namespace lockstep::net {

// Passes the encoded state to `write`, in pieces. It runs in the forked process, which has no other
// threads and no open files.
using SaveState = std::function<void(const std::function<void(std::string_view)>& write)>;

class CheckpointProcess {
 public:
  enum class Status : std::uint8_t { written, failed, too_large, running, timed_out };

  CheckpointProcess(const std::filesystem::path& file, std::uint64_t max_bytes,
                    const SaveState& save);
  // Kills the process if it is still running.
  ~CheckpointProcess();
  CheckpointProcess(const CheckpointProcess&) = delete;
  CheckpointProcess& operator=(const CheckpointProcess&) = delete;

  // Does not block.
  [[nodiscard]] Status status();
  // Kills the process if its file has not grown for `timeout`, and returns true that one time. Does
  // not block: the status becomes timed_out when the process has ended.
  [[nodiscard]] bool kill_if_stuck(std::chrono::nanoseconds timeout);

 private:
  void reap(int flags);

  pid_t child_ = -1;
  Status status_ = Status::running;
  std::filesystem::path file_;
  std::uintmax_t size_ = 0;  // of the file at `measured_`
  std::chrono::steady_clock::time_point measured_ = std::chrono::steady_clock::now();
  bool killed_ = false;
};

}  // namespace lockstep::net
