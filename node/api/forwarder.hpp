// Passes a request that only the elected leader can serve to that member's API, for a client that
// cannot follow a redirect. The leader checks the client's token and its own lease as usual.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "net/http/client.hpp"
#include "net/http/server.hpp"
#include "node/config/config.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {

// Whether the client needs the leader's response, and not a redirect to the leader.
[[nodiscard]] bool needs_forwarding(const Config& config, const net::HttpRequest& request);

class Forwarder {
 public:
  Forwarder(net::asio::io_context& io, const Config& config, const StoreDriver& driver)
      : io_(io), config_(config), driver_(driver) {}

  // Returns an answer that follows a redirect to the leader, if the request needs forwarding.
  [[nodiscard]] net::HttpAnswer wrap(const net::HttpRequest& request, net::HttpAnswer answer);

 private:
  class FollowingAnswer;
  struct Target {
    std::optional<net::HttpClient> client;
    std::size_t open_calls = 0;
  };

  void follow(net::HttpCall call, net::HttpResponse redirect, const net::HttpAnswer& answer);

  net::asio::io_context& io_;
  const Config& config_;
  const StoreDriver& driver_;
  std::map<std::string, Target> targets_;  // by address
};

}  // namespace lockstep::node
