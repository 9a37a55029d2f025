// A generic node that a person starts. It reads requests from its standard input, one on each line,
// and prints answers and notices. It may also serve clients over HTTP.
#pragma once

#include <optional>

#include "node/cmd/serve/console.hpp"
#include "node/cmd/serve/generic_node.hpp"
#include "node/cmd/serve/http_port.hpp"

namespace lockstep::serve {

struct ClientOptions {
  static constexpr std::size_t most_request_bytes = 16 << 20;  // as for any JSON document

  std::size_t request_bytes = most_request_bytes;
  bool prints_json = false;
  std::optional<HttpSettings> http;
};

// Returns after SIGINT or SIGTERM.
void run_standalone(const sim::Scenario& scenario, const NodeOptions& options,
                    const real::Connect& members, const ClientOptions& clients, OutputQueue& output,
                    net::Log& log);

}  // namespace lockstep::serve
