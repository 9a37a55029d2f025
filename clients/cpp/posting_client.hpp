// PostingClient: the client machine of core/lamport, driven over HTTP (POST /v1/messages).
//
// A message keeps its name in every attempt and carries the client's clock, so it is in the log
// once, and behind all that this client was told of. A call without an answer is a lost message.
// Used by one thread at a time: that of `io`, which does not run any more once this is gone.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "clients/cpp/shown_logs.hpp"
#include "core/lamport/client.hpp"
#include "net/driver/driver.hpp"
#include "net/http/client.hpp"

namespace lockstep::node {

class PostingClient final : private net::Outside<lamport::Client::Alphabet> {
 public:
  // None: it was not acknowledged, and may be in the log or not.
  using Done = std::function<void(const std::optional<Receipt>&)>;
  // As a Road: calls `arrive` when the request, or the answer on its way `back`, is there.
  using Way = std::function<void(NodeId server, bool back, std::function<void()> arrive)>;

  // REQUIRES: servers not empty; nobody else posts under `id`.
  PostingClient(net::asio::io_context& io, const std::vector<Server>& servers,
                lamport::ClientConfig config, lamport::ClientId id, std::uint64_t seed,
                Way way = {});

  void post(std::string text, Done done);
  // What the latest attempt that was not acknowledged met; empty: there was none.
  [[nodiscard]] const std::string& trouble() const { return trouble_; }

 private:
  using Message = lamport::Client::Alphabet::Message;
  struct Open {
    lamport::Stamp cause;
    Done done;
  };

  void send(NodeId to, Message&& message) override;
  void answer(RequestId id, lamport::ClientReply&& reply) override;
  void persist(std::vector<Nothing>&&) override {}
  void notify(Nothing&&) override {}
  void hear(NodeId from, lamport::Sequence sequence, const net::HttpResult& result);

  lamport::ClientId id_;
  Duration timeout_;
  Way way_;
  std::map<NodeId, std::unique_ptr<net::HttpClient>> http_;
  std::map<RequestId, Open> open_;  // a request's id is its sequence
  RequestId last_;
  lamport::Stamp told_;  // the latest that was acknowledged
  std::string trouble_;
  net::Driver<lamport::Client> driver_;
};

}  // namespace lockstep::node
