#include "sim/base/process/socket_io.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

namespace lockstep {

bool send_whole(int socket, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t wrote = send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (wrote < 0 && errno == EINTR) continue;
    if (wrote <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(wrote));
  }
  return true;
}

bool receive_whole(int socket, char* data, std::size_t size) {
  while (size > 0) {
    const ssize_t got = read(socket, data, size);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    data += got;
    size -= static_cast<std::size_t>(got);
  }
  return true;
}

}  // namespace lockstep
