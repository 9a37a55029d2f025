#include "node/harness/ports.hpp"

#include <doctest/doctest.h>

#include "net/asio.hpp"

namespace lockstep::processes {
namespace {

TEST_CASE("a port is kept for the one who reuses it, and for nobody else") {
  namespace asio = net::asio;
  asio::io_context io;
  const Ports ports(2);
  CHECK(ports[0] != ports[1]);
  const asio::ip::tcp::endpoint place(asio::ip::address_v4::loopback(), ports[0]);
  for (int again = 0; again < 3; ++again) {
    asio::ip::tcp::acceptor acceptor(io);
    acceptor.open(asio::ip::tcp::v4());
    acceptor.set_option(asio::socket_base::reuse_address(true));
    acceptor.bind(place);
    acceptor.listen();
    asio::ip::tcp::socket client(io);
    client.connect(place);
  }
  asio::ip::tcp::socket client(io);
  net::ErrorCode error;
  client.connect(place, error);
  CHECK(error == asio::error::connection_refused);
  asio::ip::tcp::acceptor stranger(io);
  stranger.open(asio::ip::tcp::v4());
  stranger.bind(place, error);
  CHECK(error == asio::error::address_in_use);
}

}  // namespace
}  // namespace lockstep::processes
