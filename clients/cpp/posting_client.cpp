#include "clients/cpp/posting_client.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "clients/cpp/reason.hpp"

namespace lockstep::node {

PostingClient::PostingClient(net::asio::io_context& io, const std::vector<Server>& servers,
                             lamport::ClientConfig config, lamport::ClientId id, std::uint64_t seed,
                             Way way)
    : id_(id),
      timeout_(config.timeout),
      way_(std::move(way)),
      driver_(io, lamport::Client(id, ids_of(servers), config, seed), *this) {
  if (!way_) way_ = [](NodeId, bool, const std::function<void()>& arrive) { arrive(); };
  for (const Server& server : servers) http_[server.id] = server.place().client(io);
  driver_.start({});
}

void PostingClient::post(std::string text, Done done) {
  open_.emplace(++last_, Open{told_, std::move(done)});
  driver_.request(last_, lamport::Say{std::move(text)});
}

void PostingClient::send(NodeId to, Message&& message) {
  const auto& post = std::get<lamport::Post>(std::get<lamport::Request>(message));
  const net::HttpCall call{.method = "POST",
                           .target = "/v1/messages",
                           .headers = {{"Idempotency-Key", origin_text(post.origin)},
                                       {"Lamport-Time", std::to_string(post.time.value())}},
                           .body = post.text};
  way_(to, false, [this, to, call, sequence = post.origin.sequence] {
    http_.at(to)->call(call, timeout_, [this, to, sequence](const net::HttpResult& result) {
      hear(to, sequence, result);
    });
  });
}

void PostingClient::hear(NodeId from, lamport::Sequence sequence, const net::HttpResult& result) {
  lamport::Reply reply = lamport::Busy{{}, sequence};
  if (const auto stamp = stamp_in(nlohmann::json::parse(result.body, nullptr, false))) {
    reply = lamport::Posted{stamp->time, sequence, *stamp};
  } else {
    trouble_ = fmt::format("n{}: {}", from.value(),
                           result.status == 0 ? result.error : reason_in(result.body));
    if (result.status == 0) return;
    if (result.status == 413) reply = lamport::TooLong{{}, sequence, 0};
  }
  way_(from, true, [this, from, reply] { driver_.receive(from, Message(reply)); });
}

void PostingClient::answer(RequestId id, lamport::ClientReply&& reply) {
  const Open post = std::move(open_.extract(id).mapped());
  const auto* said = std::get_if<lamport::Said>(&reply);
  if (said == nullptr) return post.done(std::nullopt);
  told_ = std::max(told_, said->stamp);
  post.done(Receipt{origin_text({id_, lamport::Sequence(id.value())}), said->stamp, post.cause});
}

}  // namespace lockstep::node
