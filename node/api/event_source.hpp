// Watches of a browser's EventSource, which reconnects after a stream has ended but gives up
// permanently after any status other than 200.
#pragma once

#include "net/http/server.hpp"

namespace lockstep::node {

[[nodiscard]] bool is_event_source(const net::HttpRequest& request);

// Sends a temporary failure (429 or 503) as a stream with one `ended` event.
[[nodiscard]] net::HttpAnswer reconnecting(const net::HttpRequest& request, net::HttpAnswer answer);

}  // namespace lockstep::node
