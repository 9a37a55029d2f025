#include "net/journal/checkpoint_process.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <utility>

#include "net/driver/signals_blocked.hpp"
#include "net/journal/journal_file.hpp"

namespace lockstep::net {

CheckpointProcess::CheckpointProcess(const std::filesystem::path& file, std::uint64_t max_bytes,
                                     const SaveState& save)
    : file_(file) {
  const SignalsBlocked blocked;  // the child must not run the node's handlers
  const pid_t parent = ::getpid();
  child_ = ::fork();
  if (child_ < 0) status_ = Status::failed;
  if (child_ != 0) return;

  const auto leave = [](Status status) { ::_exit(static_cast<int>(status)); };
  ::closefrom(3);  // or the child would keep the node's connections and locks
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent) leave(Status::failed);
  try {
    JournalFile out(file);
    save([&](std::string_view piece) {
      if (out.size() + out.growth(piece.size()) > max_bytes) leave(Status::too_large);
      out.append(piece);
    });
  } catch (...) {
    leave(Status::failed);
  }
  leave(Status::written);
}

CheckpointProcess::~CheckpointProcess() {
  if (status() != Status::running) return;
  ::kill(child_, SIGKILL);
  while (status_ == Status::running) reap(0);
}

CheckpointProcess::Status CheckpointProcess::status() {
  if (status_ == Status::running) reap(WNOHANG);
  return status_;
}

bool CheckpointProcess::kill_if_stuck(std::chrono::nanoseconds timeout) {
  const auto current = std::chrono::steady_clock::now();
  if (killed_ || current - measured_ < timeout || status() != Status::running) return false;
  measured_ = current;
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(file_, missing);
  if (!missing && size > std::exchange(size_, size)) return false;
  ::kill(child_, SIGKILL);
  killed_ = true;
  return true;
}

void CheckpointProcess::reap(int flags) {
  int ending = 0;
  const pid_t ended = ::waitpid(child_, &ending, flags);
  if (ended == 0 || (ended < 0 && errno == EINTR)) return;
  const bool reported =
      ended > 0 && WIFEXITED(ending) && WEXITSTATUS(ending) < static_cast<int>(Status::running);
  status_ = reported ? static_cast<Status>(WEXITSTATUS(ending)) : Status::failed;
  if (killed_) status_ = Status::timed_out;
}

}  // namespace lockstep::net
