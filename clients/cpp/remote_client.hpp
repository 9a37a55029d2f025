// RemoteClient: the client machine of core/kv, driven over HTTP (POST /v1/rpc) against a cluster.
//
// Promises what kv::Client does: at most once, and an answer that is Finished, Failed or Unknown. A
// call that fails, times out, is answered with rubbish or 5xx is a lost message; after 429 it backs
// off. A server that refuses the call itself (400, 401, 403, 404, 501 …) is left for the next
// one; when all refuse it, or one says that it is too large, has no room or is beyond the roles of
// its token, the operation is answered at once, with the reason `rejected`.
//
// Used by one thread at a time: that of `io`. Not to be destroyed from within `done`.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/place.hpp"
#include "core/kv/client.hpp"
#include "net/asio.hpp"

namespace lockstep::node {

struct Server {
  NodeId id;
  std::string host;
  std::uint16_t port = 0;
  bool https = false;
  Login login = {};
  // The addresses that the user gave, if the member list lacks one of them. The client then uses
  // host and port only after the member has answered there (member_routes.hpp).
  std::vector<Place> outside = {};
  bool has_answered = false;
  [[nodiscard]] Place place() const { return {host, port, https, login}; }
};
[[nodiscard]] inline Server server_at(NodeId id, const Place& place) {
  return {id, place.host, place.port, place.https, place.login};
}
[[nodiscard]] std::vector<NodeId> ids_of(const std::vector<Server>& servers);

// What a server said that took a call for none of its own.
struct Refusal {
  NodeId server;
  unsigned status = 0;  // 0: nobody has refused anything
  std::string reason;   // its own words, a line
};

// The way between a client and its servers, for those who make it worse: `arrive` is called when
// the message is at the other end, at once or later, never, or once a copy. It may be called after
// the client is gone, and does nothing then.
class Road {
 public:
  virtual ~Road() = default;
  virtual void to_server(NodeId server, const kv::Request& request,
                         std::function<void()> arrive) = 0;
  virtual void to_client(NodeId server, const kv::Reply& reply, std::function<void()> arrive) = 0;
};

class RemoteClient {
 public:
  using Done = std::function<void(const kv::ClientReply&)>;
  // `number` tells clients of one process apart. `road`, if any, outlives the client.
  RemoteClient(net::asio::io_context& io, std::vector<Server> servers, kv::ClientConfig config,
               std::uint32_t number, std::uint64_t seed, Road* road = nullptr);
  ~RemoteClient();
  RemoteClient(const RemoteClient&) = delete;
  RemoteClient& operator=(const RemoteClient&) = delete;

  void start(kv::Operation operation, Done done);
  [[nodiscard]] std::size_t open() const;  // operations without an answer
  // The latest one; within `done`, why the operation was rejected if it was.
  [[nodiscard]] const Refusal& refusal() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockstep::node
