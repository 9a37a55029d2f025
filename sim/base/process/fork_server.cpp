#include "sim/base/process/fork_server.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <system_error>

#include "sim/base/process/socket_io.hpp"

namespace lockstep {
namespace {

constexpr int exit_after_reply = 86;  // not 0, with which the work itself may end the process

bool send_sized(int socket, const std::string& text) {
  const std::uint64_t size = text.size();
  return send_whole(socket, {reinterpret_cast<const char*>(&size), sizeof size}) &&
         send_whole(socket, text);
}

std::optional<std::string> receive_sized(int socket) {
  std::uint64_t size = 0;
  if (!receive_whole(socket, reinterpret_cast<char*>(&size), sizeof size)) return std::nullopt;
  std::string text(size, '\0');
  if (!receive_whole(socket, text.data(), text.size())) return std::nullopt;
  return text;
}

// The last character of a reply says whether the work has finished.
void serve_forks(int socket, const ForkServer::Work& work) {
  const int null = open("/dev/null", O_RDWR);
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  while (const auto request = receive_sized(socket)) {
    const std::function<void()> answer = [&] {
      if (send_sized(socket, work(*request) + '+')) _exit(exit_after_reply);
    };
    const End end = Child(answer, {null, null, null}).wait();
    if (end.code != exit_after_reply && !send_sized(socket, end.text() + '-')) return;
  }
}

}  // namespace

ForkServer::ForkServer(const Work& work) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create a socket pair");
  try {
    process_ = std::make_unique<Child>([&] {
      close(ends[0]);
      serve_forks(ends[1], work);
    });
  } catch (const std::runtime_error&) {
    for (const int end : ends) close(end);
    throw;
  }
  socket_ = ends[0];
  close(ends[1]);
}

ForkServer::~ForkServer() { close(socket_); }

ForkServer::Reply ForkServer::call(const std::string& request) const {
  auto text = send_sized(socket_, request) ? receive_sized(socket_) : std::nullopt;
  if (!text) throw std::runtime_error("a helper process ended with " + process_->kill().text());
  const bool answered = text->back() == '+';
  text->pop_back();
  return {answered, *std::move(text)};
}

}  // namespace lockstep
