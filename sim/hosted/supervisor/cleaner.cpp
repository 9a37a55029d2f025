#include "sim/hosted/supervisor/cleaner.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

namespace lockstep::sim::supervisor {

Cleaner::Cleaner(Clean clean) : clean_(std::move(clean)) {
  // Some of our descriptors stand for the sockets of programs, so the child must close them first.
  Pipe closed;
  child_ = fork();
  if (child_ < 0) throw_errno("cannot start a process");
  if (child_ == 0) await_end_of_parent(closed);
  closed.writer = Descriptor();
  for (char byte = 0; read(closed.reader.get(), &byte, 1) < 0 && errno == EINTR;) continue;
}

Cleaner::~Cleaner() {
  clean_(notes_);
  kill(child_, SIGKILL);
  while (waitpid(child_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void Cleaner::note(std::string_view bytes) {
  notes_ += bytes;
  if (write(lifeline_.writer.get(), bytes.data(), bytes.size()) < 0)
    throw_errno("cannot write to the process that cleans up");
}

void Cleaner::await_end_of_parent(const Pipe& closed) {
  setsid();
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) (void)signal(number, SIG_IGN);
  dup2(lifeline_.reader.get(), STDIN_FILENO);
  dup2(closed.writer.get(), STDOUT_FILENO);
  closefrom(STDOUT_FILENO + 1);
  close(STDOUT_FILENO);
  std::array<char, 256> bytes{};
  for (ssize_t count = 0; (count = read(STDIN_FILENO, bytes.data(), bytes.size())) != 0;) {
    if (count < 0 && errno != EINTR) break;
    if (count > 0) notes_.append(bytes.data(), static_cast<std::size_t>(count));
  }
  clean_(notes_);
  _exit(0);
}

}  // namespace lockstep::sim::supervisor
