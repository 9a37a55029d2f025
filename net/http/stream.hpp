// Makes a stream of a connection: a WebSocket, or an answer whose body has no end.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/http/channel.hpp"
#include "net/http/service.hpp"

namespace lockstep::net {

struct StreamStart {
  std::shared_ptr<HttpChannel> channel;  // the head of the answer was written to it; nobody reads
  std::string client;                    // its address
  bool websocket = false;
  std::function<void(std::shared_ptr<HttpStream>)> opened;
};

// The stream takes the place and the seat of `connection`.
void open_stream(std::shared_ptr<Service> service, Session& connection, StreamStart start);

}  // namespace lockstep::net
