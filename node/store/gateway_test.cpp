#include "node/store/gateway.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace lockstep::node {
namespace {

TEST_CASE("a gateway that gives up answers everybody once, and calls no write failed") {
  net::asio::io_context io;
  Config config;
  config.id = NodeId(1);
  config.request_timeout = milliseconds(1);
  Gateway gateway(io, config, 1, [](NodeId, std::uint64_t, kv::Request&&) {});
  std::vector<kv::ClientReply> replies;
  std::vector<bool> replied;
  gateway.run(kv::Put{"a", "1"}, [&](const kv::ClientReply& first) {
    replies.push_back(first);
    gateway.run(kv::Get{"a"}, [&](const kv::ClientReply& second) { replies.push_back(second); });
  });
  gateway.ask_once(NodeId(2), kv::OpenSession{},
                   [&](std::optional<kv::Reply>&& reply) { replied.push_back(reply.has_value()); });

  gateway.give_up();
  CHECK(gateway.open() == 0);
  io.run();  // their own deadlines pass
  const std::vector<kv::ClientReply> expected{kv::Unknown{kv::Reason::timed_out},
                                              kv::Failed{kv::Reason::timed_out}};
  CHECK((replies == expected));
  CHECK(replied == std::vector<bool>{false});
}

TEST_CASE("a gateway's window reaches back to the oldest operation that is open") {
  net::asio::io_context io;
  Config config;
  config.id = NodeId(1);
  Gateway gateway(io, config, 77, [](NodeId, std::uint64_t, kv::Request&&) {});
  for (int count = 0; count < 3; ++count) gateway.run(kv::Get{"a"}, [](const kv::ClientReply&) {});
  gateway.heard(config.id, 0, kv::Completed{kv::Serial(2), kv::Missing{}});
  CHECK(gateway.window() == 3);
  gateway.heard(config.id, 0, kv::Completed{kv::Serial(1), kv::Missing{}});
  CHECK(gateway.window() == 1);
}

}  // namespace
}  // namespace lockstep::node
