// NameLookup: resolves a host name without waiting for any other name.
//
// Asio's resolver has one thread for all names of an io_context, and joins that thread at shutdown.
// Here each name that is being resolved has a thread of its own, and nothing waits for its end.
// Concurrent lookups of one name share a thread. Used by one thread at a time: that of `io`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "net/asio.hpp"

namespace lockstep::net {

class NameLookup {
 public:
  using Endpoints = std::vector<asio::ip::tcp::endpoint>;
  using Done = std::function<void(const ErrorCode&, const Endpoints&)>;
  // Blocks. The ports of the result are ignored.
  using Resolve = std::function<Endpoints(const std::string& host, ErrorCode&)>;

  explicit NameLookup(asio::io_context& io) : io_(io) {}

  // Calls `done` later on `io`, even if this object is gone by then. `resolve` is for tests.
  void start(const std::string& host, std::uint16_t port, Done done,
             const Resolve& resolve = ask_system);
  // The `done` of the latest start() will not be called, and no longer keeps `io` running.
  void cancel();

 private:
  class Service;
  static Endpoints ask_system(const std::string& host, ErrorCode& error);

  asio::io_context& io_;
  Service* service_ = nullptr;
  std::uint64_t ticket_ = 0;
};

}  // namespace lockstep::net
