// The HTTP side of `lockstep debug`. It checks who is asking, and has a new process of the
// simulator answer each request:
//
//   GET /?token=T        the output of `SIMULATOR… --page`
//   POST /ask?token=T    the output of `SIMULATOR… --answer`, with the request's body on its stdin
//
// If the simulator fails, the status is 422 and the body is its error message. If the client goes
// away, the simulator is killed.
#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <vector>

#include "net/http/server.hpp"
#include "sim/base/process/programs.hpp"

namespace lockstep::debug_server {

class Server {
 public:
  // Listens on 127.0.0.1. Throws std::runtime_error if the port is not available.
  Server(net::asio::io_context& io, std::uint16_t port, std::vector<std::string> simulator,
         net::Log& log);
  ~Server();

  // With the token.
  [[nodiscard]] std::string address() const;

 private:
  struct Job {
    Job(std::vector<std::string> command, const std::string& input, net::HttpAnswer to,
        const char* content_type);

    ScratchFile in, out, err;
    Child process;
    net::HttpAnswer answer;
    const char* type;
  };

  void handle(const net::HttpRequest& request, const net::HttpAnswer& answer);
  void poll_jobs();

  std::vector<std::string> simulator_;
  std::string token_;
  std::list<Job> jobs_;
  net::asio::steady_timer timer_;
  net::HttpServer http_;
};

}  // namespace lockstep::debug_server
