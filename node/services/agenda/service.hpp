// Service: the shared agenda over HTTP, for browsers, programs and CalDAV
// (docs/explanation/agenda.md). It keeps nothing that its next start needs, so any number may serve
// one cluster.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/kv/operation.hpp"
#include "net/http/server.hpp"
#include "node/config/agenda.hpp"

namespace lockstep::agenda {

struct House;

// What it needs of its node. What calls back does so once, perhaps at once.
struct Reach {
  // Nothing: there was no answer. `is_exempt`: a full store takes the write too.
  std::function<void(kv::Action, bool is_exempt, std::function<void(std::optional<kv::Result>&&)>)>
      act;
  std::function<void(const net::HttpRequest&, std::function<void(bool)>)> is_admin;
  // Answers as the node's API does for that path, and asks for no token.
  std::function<void(const std::string&, net::HttpAnswer)> show;
  // What was asked leaves for the members, and does not wait for the end of the burst.
  std::function<void()> flush;
  // Whether all members understand extended commands. Nothing while that level is not committed.
  std::function<std::optional<bool>()> is_extended;
};

class Service {
 public:
  Service(net::asio::io_context& io, const node::AgendaConfig& config, Reach reach, net::Log& log);
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  void handle(net::HttpRequest&& request, net::HttpAnswer answer);

 private:
  void renew_after(Duration wait);

  Reach reach_;
  net::Log& log_;
  std::unique_ptr<House> house_;
  net::asio::steady_timer renewal_;
};

}  // namespace lockstep::agenda
