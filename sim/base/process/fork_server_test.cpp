#include "sim/base/process/fork_server.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

namespace lockstep {
namespace {

TEST_CASE("fork server: every request sees the state at the server's creation") {
  std::string state = "a";
  const ForkServer server([&](const std::string& request) { return state += request; });
  state = "changed";
  CHECK(server.call("b").text == "ab");
  const std::string large(1 << 20, 'c');
  CHECK(server.call(large).text == "a" + large);
}

TEST_CASE("fork server: work that ends its process costs only its own reply") {
  const ForkServer server([](const std::string& request) {
    if (request == "exit") _exit(0);
    return request;
  });
  const ForkServer::Reply lost = server.call("exit");
  CHECK_FALSE(lost.answered);
  CHECK(lost.text == "exit code 0");
  CHECK(server.call("").answered);
}

}  // namespace
}  // namespace lockstep
