// MessagesApi: what clients ask of the message log over HTTP (docs/reference/services_api.md).
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "net/http/server.hpp"
#include "node/config/config.hpp"
#include "node/config/json.hpp"
#include "node/services/messages/driver.hpp"
#include "node/services/messages/latest_times.hpp"
#include "node/telemetry/exposition.hpp"
#include "node/telemetry/histogram.hpp"

namespace lockstep::node {

class MessagesApi {
 public:
  using Respond = std::function<void(net::HttpResponse)>;

  MessagesApi(const Config& config, MessagesDriver& host);

  // `no_room`: why a new message does not fit into memory; empty if it does.
  void post(const net::HttpRequest& request, const Respond& answer, const std::string& no_room);
  // What the unanswered posts count for in the memory budget.
  [[nodiscard]] std::uint64_t pending_bytes() const { return pending_bytes_; }
  [[nodiscard]] net::HttpResponse read(const net::HttpRequest& request) const;
  // Whether that read continues after a time that this member's clock has not reached.
  [[nodiscard]] bool is_ahead(const net::HttpRequest& request) const;
  [[nodiscard]] bool lacks_leader() const;
  // Asks what waited for the next segment of the log. Often.
  void go_on();

  [[nodiscard]] std::string status_json();
  [[nodiscard]] std::string message_json(lamport::Stamp stamp) const;  // REQUIRES: it is shown
  void add_metrics(Exposition& out) const;

 private:
  // What a post came to.
  enum class Outcome : std::uint8_t { done, failed, unknown, refused };

  struct Held {
    lamport::Post post;
    Respond answer;
    Instant begun;
  };

  void ask(Held&& held);
  [[nodiscard]] std::optional<net::HttpResponse> refusal(const net::HttpRequest& request,
                                                         const std::string& no_room);
  [[nodiscard]] net::HttpResponse response_of(const lamport::Reply& reply,
                                              const lamport::Origin& origin);
  [[nodiscard]] net::HttpResponse counted(Outcome outcome, net::HttpResponse response);
  using Place = std::map<lamport::Stamp, lamport::Number>::const_iterator;
  [[nodiscard]] std::string page(Place next, std::uint64_t most,
                                 std::optional<lamport::Stamp> after) const;

  const Config& config_;
  MessagesDriver& host_;
  const lamport::ClientId origin_;  // of messages that come without one
  lamport::Sequence sequence_;
  std::deque<Held> held_;
  std::uint64_t pending_bytes_ = 0;
  std::array<std::uint64_t, 4> outcomes_{};  // by Outcome
  Histogram times_;                          // of posts that were done
  LatestTimes latest_;
  Rate posted_;
};

}  // namespace lockstep::node
