// Writes a checkpoint from a forked process, which sees the memory as it was at the fork. The node
// pauses only for the fork, so a large state does not make it miss heartbeats.
#pragma once

#include <sys/types.h>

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
  enum class Status : std::uint8_t { written, failed, too_large, running };

  CheckpointProcess(const std::filesystem::path& file, std::uint64_t max_bytes,
                    const SaveState& save);
  // Kills the process if it is still running.
  ~CheckpointProcess();
  CheckpointProcess(const CheckpointProcess&) = delete;
  CheckpointProcess& operator=(const CheckpointProcess&) = delete;

  // Does not block.
  [[nodiscard]] Status status();

 private:
  void reap(int flags);

  pid_t child_ = -1;
  Status status_ = Status::running;
};

}  // namespace lockstep::net
