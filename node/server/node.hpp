// Node: one member with everything it needs, from its configuration to its end.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "net/asio.hpp"
#include "net/driver/event_loop.hpp"
#include "net/http/server.hpp"
#include "net/storage/shared_log.hpp"
#include "node/api/api.hpp"
#include "node/config/config.hpp"
#include "node/services/election/keyring.hpp"
#include "node/services/registry.hpp"
#include "node/store/coordinator.hpp"
#include "node/store/driver.hpp"
#include "node/store/gateway.hpp"
#include "node/system/long_start.hpp"
#include "node/telemetry/async_log.hpp"
#include "node/telemetry/events.hpp"

namespace lockstep::node {

// None where they speak plain HTTP.
[[nodiscard]] std::optional<net::ServerCertificate> certificate_for_clients(const Config& config);

class Node {
 public:
  // The keyring is there where the configuration has an election. Throws net::StorageFailed, or a
  // std::runtime_error with a sentence for the operator.
  Node(const Config& config, std::optional<quorum::Keyring> keyring, AsyncLog& log);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // A cluster is founded as soon as all members are there; before start().
  void found() { driver_.found_when_all_are_there(); }
  // At SIGHUP; it throws std::runtime_error where there is none to go by. Before start().
  void reads_configuration_by(std::function<Config()> read) { read_ = std::move(read); }
  // Replays the log and tells the service manager that the node is ready. Once, before run().
  // Throws ConfigError where it would serve other machines without protection.
  void start();
  // Until SIGTERM, SIGINT or the SIGHUP of its terminal, and then until another member leads and
  // what is under way is answered, at most `drain_time`. The signal that ended it. Throws
  // net::StorageFailed when the disk fails.
  int run();

  static constexpr Duration drain_time = seconds(4);

 private:
  bool end_of_burst();
  [[nodiscard]] KeyValueService& select_service();
  void await_signals();
  void reload();
  void look_at_exposure();
  void look_at_groups() const;
  void ask_store(NodeId at, std::uint64_t number, kv::Request&& request);
  void serve_agenda();
  void note_founding();
  void look_at_certificate();
  void watch_certificates(const CertificateEnds& ends);
  void end_by(int signal);
  void shut_down();
  void prepare_segments();

  Config config_;
  std::function<Config()> read_;
  AsyncLog& log_;
  std::optional<LongStart> starting_;
  net::asio::io_context io_;
  net::EventLoop loop_;
  Events events_;
  net::SharedLog store_;
  std::unique_ptr<Gateway> gateway_;
  StoreDriver driver_;
  ServiceRegistry services_;
  std::unique_ptr<Leadership> leadership_;  // where an election runs
  std::optional<Tracing> tracing_;
  FollowerReads reads_{config_, driver_, *gateway_};
  KeyValueService plain_service_{driver_, *gateway_};
  Coordinator coordinator_;
  Api api_;
  net::HttpServer http_;
  std::optional<net::HttpServer> monitor_;
  std::optional<agenda::Service> agenda_;
  std::optional<net::HttpServer> agenda_http_;
  net::asio::signal_set signals_;
  net::asio::steady_timer last_call_;
  net::asio::steady_timer certificate_watch_;
  Duration pause_;
  bool may_see_founding_ = false;
  bool had_terminal_ = false;  // whose end is to be its own
  int ended_by_ = 0;      // a signal; 0: it runs
  int serving_ = 0;       // ports that still have clients, while it ends
  bool drained_ = false;  // no client is left

  std::mutex mutex_;
  std::condition_variable wake_;
  bool ended_ = false;
  std::thread housekeeper_;
};

}  // namespace lockstep::node
