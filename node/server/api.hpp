// Api: what clients and operators ask over HTTP (docs/node.md), answered from this member.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http/server.hpp"
#include "node/config/config.hpp"
#include "node/guest/part.hpp"
#include "node/server/access.hpp"
#include "node/server/calls.hpp"
#include "node/server/critical_actions.hpp"
#include "node/server/events.hpp"
#include "node/server/follower_reads.hpp"
#include "node/server/gateway.hpp"
#include "node/server/guests.hpp"
#include "node/server/host.hpp"
#include "node/server/leadership.hpp"

namespace lockstep::node {

class Api final : public Streams {
 public:
  // Stops the whole node for that long; asked for by an operator.
  using Pause = std::function<void(Duration)>;

  Api(net::asio::io_context& io, const Config& config, Host& host, Gateway& gateway, Events& events,
      const net::LogStore& store, const Guests& guests, const Leadership* leadership, Pause pause);

  void handle(net::HttpRequest&& request, net::HttpAnswer answer);
  [[nodiscard]] bool accepts_stream(const net::HttpRequest& request);
  void stream_opened(std::shared_ptr<net::HttpStream> stream);
  void use_counters(std::function<net::HttpCounters()> counters) {
    counters_ = std::move(counters);
  }
  // When peers begin to refuse this member's certificate, in seconds since 1970.
  void use_certificate_end(std::time_t end) { certificate_end_ = end; }
  // Goes on with what waits for the disk, a grant or the leader.
  void end_of_burst();
  // No longer ready: load balancers look elsewhere.
  void retire() { retired_ = true; }

  // What the calls of the node itself (calls.cpp) work with and do.
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] Host& host() { return host_; }
  void operate(kv::Operation operation, Exchange& exchange);
  void write(Exchange& exchange);
  void run_batch(Exchange& exchange);
  void open_session(Exchange& exchange);
  void run_encoded(Exchange& exchange);
  void read_guarded(Exchange& exchange);
  void list_guarded(Exchange& exchange);
  void write_guarded(Exchange& exchange);  // or deletes
  [[nodiscard]] std::string status_json() const;
  [[nodiscard]] std::string log_json(const net::HttpRequest& request) const;
  [[nodiscard]] std::string events_json(const net::HttpRequest& request) const;
  [[nodiscard]] net::HttpResponse ready(const net::HttpRequest& request) const;
  [[nodiscard]] std::string metrics_text() const;
  void ping(Exchange& exchange);
  void campaign(Exchange& exchange);
  void transfer(Exchange& exchange);
  [[nodiscard]] std::string members_json() const;
  void found(Exchange& exchange);
  void finish_upgrade(Exchange& exchange);
  void change_members(Exchange& exchange);
  void log_in(Exchange& exchange);
  void take_snapshot(Exchange& exchange);
  void read_index(Exchange& exchange);
  void read_backup(Exchange& exchange);
  [[nodiscard]] net::HttpResponse set_faults(const net::HttpRequest& request);

  // Streams.
  [[nodiscard]] bool watched() const override { return !streams_.empty(); }
  void send(const std::string& text) override;
  void add_event(std::string kind, std::string text) override {
    events_.add(host_.raft().term(), std::move(kind), std::move(text));
  }

 private:
  using Request = net::HttpRequest;

  // api.cpp
  void hand_to(void (*handler)(Api&, Exchange&), Exchange& exchange);
  template <class Part>
  void hand_to(void (*handler)(Part&, Exchange&), Exchange& exchange);

  // api_kv.cpp
  [[nodiscard]] bool go_elsewhere(const Exchange& exchange) const;
  [[nodiscard]] bool is_removed(const Exchange& exchange) const;  // and has said so
  [[nodiscard]] bool lacks_room() const;
  void run(kv::Operation operation, const net::HttpAnswer& answer);
  void run_once(kv::ClientRequest request, const net::HttpAnswer& answer);
  void run_all(std::shared_ptr<std::vector<kv::Operation>> operations,
               std::shared_ptr<std::string> results, const net::HttpAnswer& answer);
  void record(bool read, Instant begun);
  // That of its header, if it has one. False: it was refused.
  [[nodiscard]] bool takes_fence(const Exchange& exchange, std::optional<kv::Fence>& fence) const;
  void submit(kv::Operation operation, Gateway::Done done);
  void read_here(const net::HttpAnswer& answer, std::function<net::HttpResponse()> show);

  // api_guarded.cpp. The first two have answered where it cannot go on.
  [[nodiscard]] bool lacks_level(const Exchange& exchange) const;
  [[nodiscard]] ElectionPart* election_for(const Exchange& exchange) const;
  void show_guarded(const Exchange& exchange, std::function<net::HttpResponse()> show);
  void run_guarded(kv::Guard guard, const net::HttpAnswer& answer);

  // api_login.cpp
  void admit(Exchange& exchange);

  // api_status.cpp
  [[nodiscard]] bool is_left_behind() const;
  [[nodiscard]] std::string rates_json();
  void tick();

  // api_pings.cpp
  void ping_everybody();
  [[nodiscard]] double round_trip_ms(NodeId peer) const;

  // api_admin.cpp: why an admin call is not let in, or nothing.
  [[nodiscard]] std::optional<net::HttpResponse> refusal(const Request& request) const;

  const Config& config_;
  Host& host_;
  Gateway& gateway_;
  Events& events_;
  const net::LogStore& store_;
  const Guests& guests_;
  const Guests::Parts& parts_ = guests_.parts();
  const Leadership* leadership_;  // null: no election runs here
  FollowerReads reads_{config_, host_, gateway_};
  CriticalActions critical_;
  std::deque<std::function<bool()>> ungranted_;  // guarded writes; each says whether it went on
  Access access_;
  Pause pause_;
  std::function<net::HttpCounters()> counters_;
  std::optional<std::time_t> certificate_end_;
  bool retired_ = false;
  Instant started_;
  std::chrono::system_clock::time_point started_at_;
  std::vector<std::weak_ptr<net::HttpStream>> streams_;
  net::asio::steady_timer ticker_;
  net::asio::steady_timer ping_again_{ticker_.get_executor()};
  bool ticking_ = false;
  Timings last_timings_;  // of the tick before, for rates
  Instant last_tick_;
};

// The reply to one attempt, for those who bring their own session, and for operators.
[[nodiscard]] net::HttpResponse response_of(const kv::Reply& reply);
[[nodiscard]] net::HttpResponse response_of(const kv::ClientReply& reply);
// {"outcome":"refused","reason":…}
[[nodiscard]] net::HttpResponse refused(unsigned status, const std::string& reason);

}  // namespace lockstep::node
