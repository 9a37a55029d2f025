// Blocking transfers on a socket between two processes.
#pragma once

#include <cstddef>
#include <string_view>

namespace lockstep {

// Both return false if the other end is gone.
[[nodiscard]] bool send_whole(int socket, std::string_view bytes);
[[nodiscard]] bool receive_whole(int socket, char* data, std::size_t size);

}  // namespace lockstep
