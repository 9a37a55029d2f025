// Api: what clients and operators ask over HTTP (docs/reference/http_api.md), answered from this
// member.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/kv/plain.hpp"
#include "net/http/server.hpp"
#include "net/http/turns.hpp"
#include "node/api/critical_actions.hpp"
#include "node/api/forwarder.hpp"
#include "node/api/groups_responses.hpp"
#include "node/api/json_answer.hpp"
#include "node/api/routes.hpp"
#include "node/api/throttle.hpp"
#include "node/api/tracing.hpp"
#include "node/api/watchers.hpp"
#include "node/auth/authenticator.hpp"
#include "node/auth/origin_policy.hpp"
#include "node/config/config.hpp"
#include "node/crypto/certificates.hpp"
#include "node/membership/change.hpp"
#include "node/services/agenda/service.hpp"
#include "node/services/leadership.hpp"
#include "node/services/registry.hpp"
#include "node/services/service.hpp"
#include "node/store/catch_up_check.hpp"
#include "node/store/driver.hpp"
#include "node/store/follower_reads.hpp"
#include "node/store/gateway.hpp"
#include "node/store/health_monitor.hpp"
#include "node/store/key_value_service.hpp"
#include "node/store/memory_budget.hpp"
#include "node/telemetry/events.hpp"

namespace lockstep::node {

class Api final : public Streams {
 public:
  // Stops the whole node for that long; asked for by an operator.
  using Pause = std::function<void(Duration)>;
  using SelectService = std::function<KeyValueService&()>;

  Api(net::asio::io_context& io, const Config& config, StoreDriver& host, Gateway& gateway,
      Events& events, const net::LogStore& store, const ServiceRegistry& services,
      const Leadership* leadership, Pause pause, FollowerReads& reads, SelectService select,
      net::Log& log);

  void handle(net::HttpRequest&& request, net::HttpAnswer answer);
  // At listen.monitor.
  void handle_monitor(net::HttpRequest&& request, const net::HttpAnswer& answer);
  [[nodiscard]] Authenticator& authenticator() { return authenticator_; }
  [[nodiscard]] agenda::Reach agenda_reach();
  void use_counters(std::function<net::HttpCounters()> counters) {
    counters_ = std::move(counters);
  }
  void use_tracing(Tracing& tracing) { tracing_ = &tracing; }
  // When peers and clients begin to refuse this member's certificates, in seconds since 1970.
  void use_certificate_ends(const CertificateEnds& ends) { certificate_ends_ = ends; }
  // Goes on with what waits for the disk, a grant or the leader.
  void end_of_burst();
  // No longer ready: load balancers look elsewhere.
  void retire();

  // What the calls of the node itself (calls.cpp) work with and do.
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] StoreDriver& host() { return driver_; }
  void operate(kv::Operation operation, Exchange& exchange);
  void read(Exchange& exchange);
  void write(Exchange& exchange);
  void list(Exchange& exchange);
  void transact(Exchange& exchange);
  void watch(std::optional<kv::Span> span, Exchange& exchange);
  void grant_lease(Exchange& exchange);
  void keep_alive(Exchange& exchange);
  void show_lease(Exchange& exchange);
  void revoke_lease(Exchange& exchange);
  void lock(Exchange& exchange);
  void unlock(Exchange& exchange);
  void list_tokens(Exchange& exchange);
  void add_token(Exchange& exchange);
  void revoke_token(Exchange& exchange);
  void post_message(Exchange& exchange);
  void read_messages(Exchange& exchange);
  void fetch_file(Exchange& exchange);
  void download_file(Exchange& exchange);
  void stream_events(Exchange& exchange);
  void run_batch(Exchange& exchange);
  void open_session(Exchange& exchange);
  void run_encoded(Exchange& exchange);
  void read_guarded(Exchange& exchange);
  void list_guarded(Exchange& exchange);
  void write_guarded(Exchange& exchange);  // or deletes
  void hand_over(Exchange& exchange);
  [[nodiscard]] std::string status_json() const;
  [[nodiscard]] std::string log_json(const net::HttpRequest& request) const;
  [[nodiscard]] std::string events_json(const net::HttpRequest& request) const;
  [[nodiscard]] net::HttpResponse ready(const net::HttpRequest& request) const;
  void show_status(Exchange& exchange);
  void show_readiness(Exchange& exchange);
  [[nodiscard]] std::string metrics_text() const;
  void ping(Exchange& exchange);
  void campaign(Exchange& exchange);
  void transfer(Exchange& exchange);
  [[nodiscard]] std::string members_json() const;
  void found(Exchange& exchange);
  void finish_upgrade(Exchange& exchange);
  void change_members(Exchange& exchange);
  void show_groups(Exchange& exchange);
  void show_leaders(Exchange& exchange);
  void show_cluster(Exchange& exchange);
  void change_groups(Exchange& exchange);
  void log_in(Exchange& exchange);
  void take_snapshot(Exchange& exchange);
  void read_index(Exchange& exchange);
  void read_backup(Exchange& exchange);
  void read_backup_of(ServiceId service, Exchange& exchange);
  [[nodiscard]] net::HttpResponse set_faults(const net::HttpRequest& request);

  // Streams.
  [[nodiscard]] bool watched() const override { return !streams_.empty(); }
  void send(const std::string& text) override;
  void add_event(std::string kind, std::string text, Json fields) override {
    events_.add(driver_.raft().term(), std::move(kind), std::move(text), std::move(fields));
  }

 private:
  using Request = net::HttpRequest;
  // What a result is to the client.
  using Show = std::function<net::HttpResponse(kv::Result)>;

  // api.cpp
  void let_in(const Route& route, Request&& request, const net::HttpAnswer& answer);
  [[nodiscard]] bool awaits_naming(const Route& route, const Request& request) const;
  void hold(const Route& route, Request&& request, const net::HttpAnswer& answer);
  void serve(const Route& route, Request& request, const net::HttpAnswer& answer,
             const Admission& admission, bool is_current);
  void hand_to(void (*handler)(Api&, Exchange&), Exchange& exchange);
  template <class Hosted>
  void hand_to(void (*handler)(Hosted&, Exchange&), Exchange& exchange);

  // relay_handlers.cpp
  void serve_or_relay(const Route& route, Request& request, const net::HttpAnswer& answer,
                      const Admission& admission, bool is_current);
  [[nodiscard]] net::HttpCall call_for(NodeId member, const Exchange& exchange);
  void relay(NodeId member, const Exchange& exchange);
  void relay_download(NodeId member, const Exchange& exchange);

  // kv_handlers.cpp
  [[nodiscard]] bool go_elsewhere(const Exchange& exchange) const;
  [[nodiscard]] bool is_removed(const Exchange& exchange) const;  // and has said so
  [[nodiscard]] bool lacks_room() const;
  // From level 4 on, whether it is committed or not: until it is, the leader lets actions wait.
  [[nodiscard]] bool has_actions() const;
  [[nodiscard]] bool lacks_actions(const Exchange& exchange) const;  // and has said so
  [[nodiscard]] ETags etags() const { return ETags(driver_.raft().configuration().cluster); }
  [[nodiscard]] bool lacks(Feature feature, const Exchange& exchange) const;  // likewise
  [[nodiscard]] KeyValueService& service() const { return select_service_(); }
  [[nodiscard]] kv::Authorized authorized(kv::TokenId by, kv::Action action) const;
  // Here or at the leader, as the request's parameters and headers say.
  void perform(kv::Operation&& operation, Exchange& exchange, Show show);
  void route(kv::Operation&& operation, Exchange& exchange, Show show);
  // Of the values that it would be told, by what this member has; 0 where they are small.
  [[nodiscard]] std::size_t large_bytes_read(const kv::Operation& operation) const;
  void read_locally(kv::Operation read, const Exchange& exchange, bool may_be_stale, Show show);
  void run(kv::Operation&& operation, const net::HttpAnswer& answer, Show show);
  // `once` is the request's Idempotency-Key, or null.
  void run_write(kv::Operation&& operation, const std::string* once, const net::HttpAnswer& answer,
                 Show show);
  void run_once(kv::ClientRequest request, const net::HttpAnswer& answer, Show show);
  void record(bool read, Instant begun);
  // That of its header, if it has one. False: it was refused.
  [[nodiscard]] bool takes_fence(const Exchange& exchange, std::optional<kv::Fence>& fence) const;
  void submit(kv::Operation&& operation, Gateway::Done done);
  void read_here(const net::HttpAnswer& answer, std::function<net::HttpResponse()> show);

  // batch_handlers.cpp
  struct Batch;
  void check_batch(const std::shared_ptr<Batch>& batch);
  // Moves the next operation from the request to the batch, or returns why the batch is refused.
  [[nodiscard]] std::optional<net::HttpResponse> take_operation(Batch& batch);
  void run_all(const std::shared_ptr<Batch>& batch);
  // True: the batch has had its share of the thread, and `resume` is called later.
  [[nodiscard]] bool pauses(const std::shared_ptr<Batch>& batch,
                            void (Api::*resume)(const std::shared_ptr<Batch>&));

  // barrier_handlers.cpp
  // Polls the members, and then calls `is_answered` after each burst until it returns true.
  void after_poll(std::function<bool(const HealthMonitor::Health&)> is_answered);
  [[nodiscard]] bool holds_acknowledged(ServiceId service, const Assessment& poll) const;
  // Calls `then` once this member has all writes that its services have acknowledged, or answers.
  void await_services(const net::HttpAnswer& answer, const std::function<void()>& then);

  // rpc_handlers.cpp
  void ask_encoded(NodeId at, kv::Request request, kv::Plain plain, const net::HttpAnswer& answer);

  // leases_handlers.cpp
  void try_lock(const kv::Authorized& wish, Instant until, const net::HttpAnswer& answer);

  // guarded_handlers.cpp. The first three have answered where it cannot go on.
  [[nodiscard]] bool may_guard(const Exchange& exchange, const std::string& key, bool writes) const;
  [[nodiscard]] bool lacks_level(const Exchange& exchange) const;
  [[nodiscard]] ElectionService* election_for(const Exchange& exchange) const;
  void show_guarded(const Exchange& exchange, std::function<net::HttpResponse()> show);
  void run_guarded(kv::Guard guard, const std::optional<std::string>& once,
                   const net::HttpAnswer& answer);

  // groups_handlers.cpp
  [[nodiscard]] bool lacks_map(const Exchange& exchange);
  void shard_cluster(const Json& asked, const Exchange& exchange);
  void hand_groups_over(const Exchange& exchange);
  void survey(const net::HttpAnswer& answer, const std::function<Json(const Overview&)>& show,
              bool is_fresh = true);
  void submit_to_map(groups::Wish wish, const net::HttpAnswer& answer);

  // health_handlers.cpp. The guards answer with a refusal, or else call `then`.
  [[nodiscard]] std::string obstacle_to_restart(const HealthMonitor::Health& health) const;
  [[nodiscard]] std::vector<NodeId> connected_members() const;
  [[nodiscard]] std::vector<NodeId> working_members() const;  // connected, and able to write
  void guard_placement(groups::Wish wish, const net::HttpAnswer& answer,
                       const std::function<void(groups::Wish)>& then);
  void guard_removal(const MemberChange& change, const net::HttpAnswer& answer,
                     const std::function<void()>& then);
  void unless_replicas_stay(std::vector<NodeId> leaving, const net::HttpAnswer& answer,
                            std::function<void()> then);

  // keys_handlers.cpp
  void open_watch(const WatchRequest& first, kv::TokenId by, bool is_websocket,
                  const net::HttpAnswer& answer);

  // login_handlers.cpp
  void admit(Exchange& exchange);

  // status_handlers.cpp
  [[nodiscard]] bool is_left_behind() const;
  [[nodiscard]] std::string rates_json();
  void tick();

  // pings_handlers.cpp
  void ping_everybody();
  [[nodiscard]] double round_trip_ms(NodeId peer) const;

  net::asio::io_context& io_;
  const Config& config_;
  StoreDriver& driver_;
  Gateway& gateway_;
  Events& events_;
  const net::LogStore& store_;
  const ServiceRegistry& services_;
  const ServiceRegistry::List& parts_ = services_.services();
  const Leadership* leadership_;  // null: no election runs here
  FollowerReads& reads_;
  Authenticator authenticator_{config_, driver_, gateway_, reads_};
  SelectService select_service_;
  const KeyValueService* watched_service_ = nullptr;
  MemoryBudget memory_;
  Watchers watchers_;
  Throttle pages_{4, config_.request_timeout};
  Throttle large_reads_{std::size_t{32} * 1024 * 1024, config_.request_timeout};  // by their bytes
  CriticalActions critical_;
  std::deque<std::function<bool()>> ungranted_;  // guarded writes; each says whether it went on
  std::deque<std::function<bool()>> unnamed_;    // requests to a cluster that is being founded
  std::vector<std::function<bool()>> polled_;    // see after_poll()
  OriginPolicy origin_policy_;
  Forwarder forwarder_;
  Pause pause_;
  std::function<net::HttpCounters()> counters_;
  Tracing* tracing_ = nullptr;  // null: no collector is named
  CertificateEnds certificate_ends_;
  bool retired_ = false;
  Instant started_;
  std::chrono::system_clock::time_point started_at_;
  std::vector<std::pair<kv::TokenId, std::weak_ptr<net::HttpStream>>> streams_;
  net::asio::steady_timer ticker_;
  net::asio::steady_timer ping_again_{ticker_.get_executor()};
  std::shared_ptr<net::Turns> paused_batches_;
  bool ticking_ = false;
  Timings last_timings_;  // of the tick before, for rates
  Instant last_tick_;
  HealthMonitor health_;
  CatchUpCheck catch_up_;
};

// The reply to one attempt, for those who bring their own session, and for operators.
[[nodiscard]] net::HttpResponse response_of(const kv::Reply& reply);
[[nodiscard]] net::HttpResponse response_of(const kv::ClientReply& reply);
[[nodiscard]] net::HttpResponse response_of(kv::Result result);
void add_result(kv::Result result, JsonAnswer& answer);
[[nodiscard]] net::HttpResponse no_room();
// {"outcome":"refused","reason":…}
[[nodiscard]] net::HttpResponse refused(unsigned status, const std::string& reason);

}  // namespace lockstep::node
