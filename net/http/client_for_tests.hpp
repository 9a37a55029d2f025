// An HttpClient that waits for its answers, for the tests here.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "net/http/client.hpp"
#include "net/http/server_for_tests.hpp"

namespace lockstep::net::testing {

// Runs the client's own io until every call is answered.
struct Caller {
  explicit Caller(std::uint16_t port, const std::string& host = "127.0.0.1",
                  const std::optional<ClientTrust>& trust = {})
      : client(std::in_place, io, host, port, trust) {}

  void start(HttpCall call, Duration timeout = seconds(60)) {
    const std::size_t place = results.size();
    results.emplace_back();
    client->call(std::move(call), timeout, [this, place](HttpResult result) {
      results[place] = std::move(result);
      order.push_back(place);
    });
  }
  void wait() {
    io.restart();
    io.run_for(120s);
  }
  HttpResult ask(HttpCall call, Duration timeout = seconds(60)) {
    start(std::move(call), timeout);
    wait();
    return results.back();
  }

  asio::io_context io{1};
  std::optional<HttpClient> client;
  std::vector<HttpResult> results;
  std::vector<std::size_t> order;
};

}  // namespace lockstep::net::testing
