// lockstep-debug PORT SIMULATOR ARGUMENT…: the server that `lockstep debug` hands over to.
#include <fmt/format.h>
#include <sysexits.h>

#include <charconv>
#include <csignal>
#include <cstdio>
#include <exception>
#include <string>
#include <vector>

#include "node/cmd/debug/server.hpp"

namespace lockstep::debug_server {
namespace {

class TerminalLog final : public net::Log {
 public:
  void write(net::Level level, std::string_view message, std::vector<net::Field>) override {
    if (level >= net::Level::warning) fmt::print(stderr, "lockstep debug: {}\n", message);
  }
};

int serve(const std::vector<std::string>& arguments) {
  std::uint16_t port = 0;
  const std::string number = arguments.size() < 2 ? "" : arguments.front();
  if (std::from_chars(number.data(), number.data() + number.size(), port).ec != std::errc()) {
    fmt::print(stderr, "lockstep-debug is started by the simulator; run lockstep debug FILE\n");
    return EX_USAGE;
  }
  net::asio::io_context io;
  TerminalLog log;
  net::asio::signal_set signals(io, SIGINT, SIGTERM);
  signals.async_wait([&io](const net::ErrorCode&, int) { io.stop(); });
  const Server server(io, port, {arguments.begin() + 1, arguments.end()}, log);
  fmt::print("Open {}\nPress Ctrl-C to stop.\n", server.address());
  std::fflush(stdout);
  io.run();
  return 0;
}

}  // namespace
}  // namespace lockstep::debug_server

int main(int argc, char** argv) {
  try {
    return lockstep::debug_server::serve({argv + 1, argv + argc});
  } catch (const std::exception& error) {
    std::fprintf(stderr, "lockstep debug: %s\n", error.what());
    return EX_SOFTWARE;
  }
}
