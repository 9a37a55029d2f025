#include "node/system/long_start.hpp"

#include <doctest/doctest.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <string>

namespace lockstep::node {
namespace {

struct Quiet : net::Log {
  void write(net::Level, std::string_view, std::vector<net::Field>) override {}
};

// A service manager's socket, in a folder of its own.
class Manager {
 public:
  Manager() {
    REQUIRE(::mkdtemp(folder_.data()) != nullptr);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    const std::string path = folder_ + "/notify";
    std::memcpy(address.sun_path, path.data(), path.size());
    REQUIRE(::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    ::setenv("NOTIFY_SOCKET", path.c_str(), 1);
  }
  ~Manager() {
    ::unsetenv("NOTIFY_SOCKET");
    ::close(socket_);
    std::filesystem::remove_all(folder_);
  }
  Manager(const Manager&) = delete;
  Manager& operator=(const Manager&) = delete;

  // "" where nothing came in that time; 0: nothing is there yet.
  [[nodiscard]] std::string hear(Duration within) const {
    const timeval time{within.ns() / 1'000'000'000, within.ns() % 1'000'000'000 / 1000};
    REQUIRE(::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time) == 0);
    char text[256];
    const ssize_t size =
        ::recv(socket_, text, sizeof text, within == Duration() ? MSG_DONTWAIT : 0);
    return {text, size < 0 ? 0 : static_cast<std::size_t>(size)};
  }

 private:
  std::string folder_ = (std::filesystem::temp_directory_path() / "lockstep_start_XXXXXX").string();
  int socket_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
};

TEST_CASE("a start that gets on is given more time, again and again") {
  const Manager manager;
  Quiet log;
  const LongStart start(log, milliseconds(20));
  for (int word = 0; word < 3; ++word) {
    std::string heard;
    while (heard.empty()) heard = manager.hear({});  // and uses its processor meanwhile
    CHECK(heard == "EXTEND_TIMEOUT_USEC=120000");
  }
}

TEST_CASE("a start that waits in vain is given none") {
  const Manager manager;
  Quiet log;
  {
    const LongStart start(log, milliseconds(250));
    ::poll(nullptr, 0, 2000);  // as for a disk that does not answer
  }
  int words = 0;
  while (!manager.hear({}).empty()) ++words;
  CHECK(words <= 2);  // for what it did before and behind
}

}  // namespace
}  // namespace lockstep::node
